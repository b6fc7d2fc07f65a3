package io.lockstep.harness.cluster;

import io.lockstep.harness.network.CallMessage;
import io.lockstep.harness.network.ClientLink;
import io.lockstep.harness.process.ProcessTree;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * The user's programs that run against a cluster, and end with it. The lock orders the thread that starts them, the
 * nemesis thread and the cluster's shutdown hook.
 */
public final class ClientPrograms {
    private final Path runFolder;
    private final List<ServerKind.Address> members;
    private final List<ProgramCopy> copies = new ArrayList<>();
    private final WriteTrap responseTrap = new WriteTrap();
    private final WriteTrap crashTrap = new WriteTrap();
    private ObjIntConsumer<CallMessage> listener = (message, copy) -> {};
    private boolean closed;

    ClientPrograms(Path runFolder, List<ServerKind.Address> members) {
        this.runFolder = runFolder;
        this.members = members;
    }

    /** Passes the requests and responses of the copies that start from now on to the listener, with the copy's number. */
    public synchronized void onMessage(ObjIntConsumer<CallMessage> listener) {
        this.listener = listener;
    }

    /** Starts a command in the user's folder and environment, as copy {@code number} of {@code count}. */
    public synchronized ProgramCopy start(List<String> command, int number, int count) throws IOException {
        if (closed) {
            throw new IOException("the cluster is shut down");
        }
        List<InetSocketAddress> targets = new ArrayList<>();
        members.forEach(member -> targets.add(new InetSocketAddress(member.host(), member.clientPort())));
        ObjIntConsumer<CallMessage> current = listener;
        // Many clients prefer their first endpoint.
        ClientLink link = new ClientLink(
                targets, 1 + Math.floorMod(number - 1, targets.size()), message -> current.accept(message, number));
        try {
            ProgramCopy copy = new ProgramCopy(
                    number, link, () -> new ProcessTree(builder(command, link, number, count), runFolder));
            copies.add(copy);
            return copy;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    private static ProcessBuilder builder(List<String> command, ClientLink link, int number, int count) {
        ProcessBuilder builder = new ProcessBuilder(command);
        ProgramEnvironment.prepare(builder.environment(), link.endpoints(), number, count);
        return builder;
    }

    public synchronized List<ProgramCopy> running() {
        return copies.stream().filter(ProgramCopy::isRunning).toList();
    }

    /** Returns the trap for the writes whose responses are lost. */
    public WriteTrap responseTrap() {
        return responseTrap;
    }

    /** Returns the trap for the writes after which a copy is killed. */
    public WriteTrap crashTrap() {
        return crashTrap;
    }

    /** Returns whether any copy has sent something to a member. */
    public synchronized boolean haveConnected() {
        return copies.stream().anyMatch(copy -> copy.link().wasUsed());
    }

    /** Returns whether any copy has sent something after this {@link System#nanoTime}. */
    public synchronized boolean haveSentSince(long nanos) {
        return copies.stream().anyMatch(copy -> copy.link().wasUsedSince(nanos));
    }

    synchronized void close() {
        closed = true;
        for (ProgramCopy copy : copies) {
            copy.kill();
            copy.link().close();
        }
    }
}
