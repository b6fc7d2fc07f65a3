package io.lockstep.harness.cluster;

import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A cluster for measurements. Unlike those of {@link Cluster}, its members talk directly over loopback, keep their data
 * on a disk that the caller chooses, and may be any kind of server. It needs neither Linux nor other programs. The members
 * are numbered from 0, like {@link #endpoints}. Closing the cluster kills the processes and removes their data.
 */
public final class LoopbackCluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 100;
    /** Another program may take a free port before the server binds it, so a failed start is retried on new ports. */
    private static final int START_ATTEMPTS = 3;

    private static final Duration STOP = Duration.ofSeconds(60);
    private static final long LEADER_SECONDS = 60;
    /**
     * The CPU use of all members, in cores, below which they are idle: more than heartbeats, less than merging files.
     */
    private static final double CORES_AT_REST = 0.25;

    private static final long REST_MILLIS = 500;
    private static final long SETTLE_SECONDS = 300;

    private final Servers system;
    private final Path folder;
    /** The current process of each member. The caller's thread writes this list; the shutdown hook also reads it. */
    private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

    private final List<ServerKind.Address> addresses = new ArrayList<>();
    private final Thread killAtExit = new Thread(this::killAndRemove);

    /** The kind of server that the members are. */
    public interface Servers {
        /** Returns the name that tables and messages use. */
        String label();

        /** Returns the size of the cluster. */
        int members();

        /** Returns the command that starts a member in the foreground. */
        List<String> command(ServerKind.Launch launch);

        /** Whether the member at this {@code host:port} answers a linearizable read. */
        boolean answers(String endpoint) throws IOException;
    }

    /** The cluster did not start, stop or become idle, or it has lost a member. */
    public static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Failure(String message) {
            super(message);
        }
    }

    private LoopbackCluster(Servers system, Path folder) {
        this.system = system;
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    /** Starts a cluster in a new folder below {@code parent}, and waits until every member answers. */
    public static LoopbackCluster start(Servers system, Path parent) throws IOException, InterruptedException {
        Failure last = new Failure(system.label() + " was not started");
        for (int attempt = 0; attempt < START_ATTEMPTS; attempt++) {
            Files.createDirectories(parent);
            LoopbackCluster cluster = new LoopbackCluster(
                    system, Files.createTempDirectory(parent, system.label().replace(' ', '-') + "-"));
            try {
                cluster.launch();
                cluster.awaitReady();
                return cluster;
            } catch (Failure e) {
                last = e;
                cluster.close();
            } catch (IOException | InterruptedException | RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
        throw last;
    }

    private void launch() throws IOException {
        int members = system.members();
        List<Integer> ports =
                Stream.generate(TestPortAllocator::take).limit(2L * members).toList();
        for (int i = 0; i < members; i++) {
            int peerPort = ports.get(members + i);
            addresses.add(new ServerKind.Address(
                    "n" + (i + 1), "127.0.0.1", ports.get(i), peerPort, "127.0.0.1:" + peerPort));
        }
        for (ServerKind.Address address : addresses) {
            Path data = folder.resolve(address.name());
            servers.add(startEmpty(new ServerKind.Launch(address, addresses, "bench", data, false)));
        }
    }

    private ServerProcess startEmpty(ServerKind.Launch launch) throws IOException {
        DurableFiles.delete(launch.dataFolder()); // an earlier attempt may have left data with other ports
        return startProcess(launch);
    }

    private ServerProcess startProcess(ServerKind.Launch launch) throws IOException {
        return ServerProcess.start(
                ServerProcess.withoutUserSettings(new ProcessBuilder(system.command(launch)))
                        .directory(folder.toFile()),
                folder.resolve(launch.member().name() + ".log"));
    }

    /** Waits until every member answers a linearizable read. */
    public void awaitReady() throws IOException, InterruptedException {
        awaitReady(START);
    }

    /** Like {@link #awaitReady()}, for members that need longer. */
    public void awaitReady(Duration timeout) throws IOException, InterruptedException {
        for (int i = 0; i < servers.size(); i++) {
            String endpoint = addresses.get(i).client();
            if (!servers.get(i).awaitReady(() -> system.answers(endpoint), timeout)) {
                throw new Failure(system.label() + " does not answer; its log ends with:\n"
                        + servers.get(i).logTail());
            }
        }
    }

    public String label() {
        return system.label();
    }

    /** Returns the cluster's folder, which is removed when the cluster is closed. */
    public Path folder() {
        return folder;
    }

    public List<String> endpoints() {
        return addresses.stream().map(ServerKind.Address::client).toList();
    }

    /** Returns the leader's number, after waiting up to a minute for one. Needs servers with etcd's API. */
    public int leader() throws InterruptedException {
        try (ClusterHealthPoller health =
                new ClusterHealthPoller(addresses, node -> servers.get(node - 1).isAlive())) {
            return Wait.poll(Duration.ofSeconds(LEADER_SECONDS), POLL_MILLIS, health::leader, Optional::isPresent)
                    .map(node -> node - 1)
                    .orElseThrow(() -> new Failure(system.label() + " has had no leader for " + LEADER_SECONDS + " s"));
        }
    }

    /** The members' processes, in the order of the endpoints. */
    public List<ProcessHandle> processes() {
        return servers.stream().map(ServerProcess::handle).toList();
    }

    /** Kills a member (SIGKILL), and waits until its process has ended. */
    public void kill(int member) {
        requireEnded(member, servers.get(member).kill(), "after SIGKILL");
    }

    /** Pauses a member (SIGSTOP). Its connections stay open. */
    public void freeze(int member) {
        if (!servers.get(member).signal("STOP")) {
            throw new Failure("member n" + (member + 1) + " can't be paused: check that it still runs");
        }
    }

    /** Stops a member cleanly (SIGTERM), and waits until its process has ended. */
    public void stop(int member) {
        requireEnded(member, servers.get(member).stop(STOP), STOP.toSeconds() + " s after SIGTERM");
    }

    private void requireEnded(int member, boolean ended, String when) {
        if (!ended) {
            throw new Failure("member n" + (member + 1) + " of " + system.label() + " still runs " + when);
        }
    }

    /** Restarts a stopped member on its existing data. */
    public void restart(int member) throws IOException {
        servers.set(member, servers.get(member).restart());
    }

    /** Removes a member, and starts an empty one at its address. The client must use another member. */
    public void replace(int member, KvClient client) throws IOException, InterruptedException {
        ServerKind.Address address = addresses.get(member);
        long id = client.maintenance()
                .status(Endpoint.parse(address.client()))
                .join()
                .getHeader()
                .getMemberId();
        kill(member);
        change(() -> client.cluster().remove(id));
        change(() -> client.cluster().add(List.of(address.peerUrl()), false));
        join(member, true);
    }

    /** Starts a stopped member with the system's current command: empty after it was added, or else on its data. */
    public void join(int member, boolean empty) throws IOException {
        ServerKind.Address address = addresses.get(member);
        var launch = new ServerKind.Launch(address, addresses, "bench", folder.resolve(address.name()), true);
        servers.set(member, empty ? startEmpty(launch) : startProcess(launch));
    }

    public String peerUrl(int member) {
        return addresses.get(member).peerUrl();
    }

    /** Retries a membership change, because a cluster rejects one for a while after the previous change. */
    private void change(Supplier<CompletableFuture<?>> request) throws InterruptedException {
        long endNanos = System.nanoTime() + START.toNanos();
        while (true) {
            try {
                request.get().join();
                return;
            } catch (CompletionException refused) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new Failure(system.label() + " refuses to change its members: " + refused.getMessage());
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** Waits until the members have finished background work, such as merging files, that would slow the next load. */
    public void settle() throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
        double before = usage().cpuSeconds();
        while (System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
            double now = usage().cpuSeconds();
            if (now - before < CORES_AT_REST * REST_MILLIS / 1_000) {
                return;
            }
            before = now;
        }
        throw new Failure(system.label() + " is still busy " + SETTLE_SECONDS
                + " s after the last call: nothing can be measured");
    }

    /**
     * Returns the CPU time and memory of all members together.
     *
     * @throws Failure if a member's process has ended, because the sum would be too low
     */
    public ProcessUsage usage() throws IOException {
        ProcessUsage sum = ProcessUsage.NONE;
        for (int member = 0; member < servers.size(); member++) {
            ServerProcess server = servers.get(member);
            if (!server.isAlive()) {
                throw new Failure("member n" + (member + 1) + " of " + system.label() + " has ended with "
                        + server.exitCode() + "; its log ends with:\n" + server.logTail());
            }
            sum = sum.plus(ProcessUsage.of(server.handle()));
        }
        return sum;
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(killAtExit);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and runs the hook.
        }
        killAndRemove();
    }

    /** Also runs after Ctrl-C, because a benchmark's data may take tens of gigabytes. */
    private synchronized void killAndRemove() {
        servers.forEach(ServerProcess::kill);
        try {
            DurableFiles.delete(folder);
        } catch (IOException e) {
            throw new Failure("the data in " + folder + " could not be removed: " + e.getMessage());
        }
    }
}
