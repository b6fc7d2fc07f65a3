package io.lockstep.bench.compare;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.bench.load.Caller;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A cluster of processes on loopback with data in a folder of its own; closing it kills the processes by pid and removes the folder. */
public final class LocalCluster implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;
    /** Another program may take a free port before the server binds it; then the start is tried again on other ports. */
    private static final int START_ATTEMPTS = 3;

    private static final Duration STOP = Duration.ofSeconds(60);
    private static final long STATUS_SECONDS = 2;
    private static final long LEADER_SECONDS = 60;
    /** Of one core, all members together: heartbeats take less, merging files takes more. */
    private static final double CORES_AT_REST = 0.25;

    private static final long REST_MILLIS = 500;
    private static final long SETTLE_SECONDS = 300;

    private final ServerSystem system;
    private final Path folder;
    private final @Nullable SlowLinks links;
    /** By member; replaced when it is restarted. Read by the JVM's shutdown hook too. */
    private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

    private final List<String> endpoints = new ArrayList<>();
    private final Thread killAtExit = new Thread(() -> servers.forEach(ServerProcess::kill));

    private LocalCluster(ServerSystem system, Path folder, @Nullable SlowLinks links) {
        this.system = system;
        this.folder = folder;
        this.links = links;
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    /** Starts a cluster below the folder and waits until every member answers a linearizable read. */
    public static LocalCluster start(ServerSystem system, Path parent) throws IOException, InterruptedException {
        return start(system, parent, 0);
    }

    /** @param linkBytesPerSecond what each member's link to the others carries in each direction; 0: no limit */
    public static LocalCluster start(ServerSystem system, Path parent, long linkBytesPerSecond)
            throws IOException, InterruptedException {
        return start(system, parent, linkBytesPerSecond, List.of());
    }

    /** The same with the data of each member in a given folder, and only the logs below the parent. */
    public static LocalCluster startIn(List<Path> dataFolders, ServerSystem system, Path parent)
            throws IOException, InterruptedException {
        return start(system, parent, 0, dataFolders);
    }

    private static LocalCluster start(ServerSystem system, Path parent, long linkBytesPerSecond, List<Path> dataFolders)
            throws IOException, InterruptedException {
        LoadFailedException last = new LoadFailedException(system.label() + " was not started");
        for (int attempt = 0; attempt < START_ATTEMPTS; attempt++) {
            Files.createDirectories(parent);
            LocalCluster cluster = new LocalCluster(
                    system,
                    Files.createTempDirectory(parent, system.label().replace(' ', '-') + "-"),
                    linkBytesPerSecond == 0 ? null : new SlowLinks(linkBytesPerSecond));
            try {
                cluster.launch(dataFolders);
                cluster.awaitReady();
                return cluster;
            } catch (LoadFailedException e) {
                last = e;
                cluster.close();
            } catch (IOException | InterruptedException | RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
        throw last;
    }

    private void launch(List<Path> dataFolders) throws IOException {
        int members = system.members();
        List<Integer> ports = freePorts(2 * members);
        List<ServerKind.Address> addresses = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            int peerPort = ports.get(members + i);
            int reachedAt = links == null ? peerPort : links.before(peerPort);
            addresses.add(new ServerKind.Address(
                    "n" + (i + 1), "127.0.0.1", ports.get(i), peerPort, "127.0.0.1:" + reachedAt));
        }
        for (ServerKind.Address address : addresses) {
            Path data = dataFolders.isEmpty() ? folder.resolve(address.name()) : dataFolders.get(servers.size());
            RunFolder.deleteTree(data); // an earlier attempt may have left a member with other ports
            ServerKind.Launch launch = new ServerKind.Launch(address, addresses, "bench", data, false);
            servers.add(ServerProcess.start(
                    new ProcessBuilder(system.command(launch)).directory(folder.toFile()),
                    folder.resolve(address.name() + ".log")));
            endpoints.add(address.client());
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    /** Waits until every member answers a linearizable read. */
    public void awaitReady() throws IOException, InterruptedException {
        for (int i = 0; i < servers.size(); i++) {
            String endpoint = endpoints.get(i);
            if (!servers.get(i).awaitReady(() -> answers(endpoint), START)) {
                throw new LoadFailedException(system.label() + " does not answer; its log ends with:\n"
                        + servers.get(i).logTail());
            }
        }
    }

    private boolean answers(String endpoint) throws IOException {
        try (Caller caller = system.connect(new LoadSpec.Target(List.of(endpoint), 1))) {
            return caller.isServed();
        }
    }

    /** Of the system. */
    public String label() {
        return system.label();
    }

    /** On the disk that the members use; removed with them. */
    public Path folder() {
        return folder;
    }

    public List<String> endpoints() {
        return endpoints;
    }

    /** The number of the member that leads, from 0; waits up to a minute for one. For systems with etcd's API. */
    public int leader() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_SECONDS);
        try (Connections connections = new Connections(new LoadSpec.Target(endpoints, endpoints.size()))) {
            while (System.nanoTime() - end < 0) {
                for (int member = 0; member < endpoints.size(); member++) {
                    if (leads(connections, member)) {
                        return member;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
        throw new LoadFailedException("no member of " + system.label() + " leads for " + LEADER_SECONDS + " s");
    }

    private static boolean leads(Connections connections, int member) {
        try {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(connections.channel(member))
                    .withDeadlineAfter(STATUS_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (StatusRuntimeException unanswered) {
            return false;
        }
    }

    /** Where all members but the leader are reached. */
    List<String> followers() throws InterruptedException {
        String leader = endpoints.get(leader());
        return endpoints.stream().filter(endpoint -> !endpoint.equals(leader)).toList();
    }

    /** The members' processes, in the order of the endpoints. */
    public List<ProcessHandle> processes() {
        return servers.stream().map(ServerProcess::handle).toList();
    }

    Caller connect(LoadSpec.Target target) throws IOException {
        return system.connect(target);
    }

    /** Ends a member at once (SIGKILL), and waits until it has ended. */
    public void kill(int member) {
        requireEnded(member, servers.get(member).kill(), "after SIGKILL");
    }

    /** Asks a member to end (SIGTERM), as service managers do, and waits until it has ended. */
    public void stop(int member) {
        requireEnded(member, servers.get(member).stop(STOP), STOP.toSeconds() + " s after SIGTERM");
    }

    private void requireEnded(int member, boolean ended, String when) {
        if (!ended) {
            throw new LoadFailedException("member n" + (member + 1) + " of " + system.label() + " still runs " + when);
        }
    }

    /** Starts a member that has ended, on the data that it had. */
    public void restart(int member) throws IOException {
        servers.set(member, servers.get(member).restart());
    }

    /** Waits until the members have finished the work that a load leaves behind, such as merging files. It would slow down the next load. */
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
        throw new LoadFailedException(system.label() + " is still busy " + SETTLE_SECONDS
                + " s after the last call: nothing can be measured");
    }

    /**
     * CPU time and memory of all members together, as the kernel has counted them.
     *
     * @throws LoadFailedException if a member has ended: the usage of the others would be taken for that of all
     */
    public ProcessUsage usage() throws IOException {
        ProcessUsage sum = ProcessUsage.NONE;
        for (int member = 0; member < servers.size(); member++) {
            ServerProcess server = servers.get(member);
            if (!server.isAlive()) {
                throw new LoadFailedException("member n" + (member + 1) + " of " + system.label() + " has ended with "
                        + server.exitCode() + "; its log ends with:\n" + server.logTail());
            }
            sum = sum.plus(ProcessUsage.of(server.handle()));
        }
        return sum;
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
        try {
            Runtime.getRuntime().removeShutdownHook(killAtExit);
        } catch (IllegalStateException e) {
            // The JVM is already ending: the hook runs by itself.
        }
        if (links != null) {
            links.close();
        }
        try {
            RunFolder.deleteTree(folder);
        } catch (IOException e) {
            throw new LoadFailedException("the data in " + folder + " could not be removed: " + e.getMessage());
        }
    }
}
