package io.lockstep.bench.compare;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProcessUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the same loads on two systems in pairs. The two runs of a pair are adjacent, so that the machine's speed is the
 * same for both, and their order alternates. Both systems stay up from the first load to the last, because a restarted
 * JVM would be cold. The idle system only sends heartbeats; pausing it with a signal would cause an election each time
 * it continues.
 */
public final class Comparison {
    /**
     * The least number of clients in a warm-up. A single client makes too few calls for the JVM to compile the code.
     */
    public static final int WARM_UP_CLIENTS = 64;

    private final List<LoadSpec> loads;
    private final int firstWarmUpSeconds;
    private final boolean followersOnly;
    private final Path folder;
    private final Consumer<String> progress;

    /**
     * @param firstWarmUpSeconds how long each system runs these loads before anything is measured
     * @param followersOnly whether only followers get calls; both systems must be able to name their leader
     * @param folder a folder on the disk to measure; each system creates and removes a subfolder in it
     * @param progress receives a line before each run
     */
    public Comparison(
            List<LoadSpec> loads,
            int firstWarmUpSeconds,
            boolean followersOnly,
            Path folder,
            Consumer<String> progress) {
        this.loads = List.copyOf(loads);
        this.firstWarmUpSeconds = firstWarmUpSeconds;
        this.followersOnly = followersOnly;
        this.folder = folder;
        this.progress = progress;
    }

    /**
     * The result of one load on one system. The server's figures are sums over its members, and include the warm-up. In
     * a pair they also include the load's deferred work: compacting its history and merging files.
     */
    public record Measured(
            LoadResult load,
            double serverCpuSeconds,
            long serverResidentMiB,
            double serverCpuMicrosPerCall,
            double writtenBytesPerCall) {}

    /** All loads, in their order, on one system. */
    public record Run(String system, List<Measured> measured) {}

    /** Each load on each system, one right after the other. */
    public record Pair(Run subject, Run peer) {}

    /** Starts both systems, runs each load {@code count} times on each, and kills them. */
    public List<Pair> pairs(int count, SystemUnderTest subject, SystemUnderTest peer)
            throws IOException, InterruptedException {
        try (LoopbackCluster ours = started(subject);
                LoopbackCluster theirs = started(peer)) {
            List<Pair> pairs = Stream.generate(() -> new Pair(
                            new Run(subject.label(), new ArrayList<>()), new Run(peer.label(), new ArrayList<>())))
                    .limit(count)
                    .toList();
            for (LoadSpec load : loads) {
                List<RoundResults<Measured>> both = RoundResults.inTurn(
                        count,
                        List.of(theirs, ours),
                        pair -> progress.accept(described(load) + ", pair " + pair),
                        (cluster, pair) -> measure(cluster == ours ? subject : peer, cluster, load));
                for (int i = 0; i < count; i++) {
                    pairs.get(i).peer().measured().add(both.get(0).results().get(i));
                    pairs.get(i).subject().measured().add(both.get(1).results().get(i));
                }
            }
            return pairs;
        }
    }

    private static String described(LoadSpec load) {
        return load.mix().label() + ", " + LoadSpec.pace(load.clients(), load.ratePerSecond());
    }

    /** Runs one load on an idle cluster of the etcd v3 API, and waits until the cluster is idle again. */
    public static Measured measure(LoopbackCluster cluster, LoadSpec load) throws IOException, InterruptedException {
        Measured measured = under(GrpcConnections::new, cluster, cluster.endpoints(), load, () -> {});
        cluster.settle();
        return measured;
    }

    private Measured measure(SystemUnderTest system, LoopbackCluster cluster, LoadSpec load)
            throws IOException, InterruptedException {
        List<String> endpoints = followersOnly ? cluster.followers() : cluster.endpoints();
        return under(system::connect, cluster, endpoints, load, () -> compactAndSettle(system, cluster));
    }

    /** Compacts as Kubernetes does. Without that, a layout that defers its work would look faster than it is. */
    private static void compactAndSettle(SystemUnderTest system, LoopbackCluster cluster)
            throws IOException, InterruptedException {
        if (system.keepsHistory()) {
            try (GrpcConnections connections = new GrpcConnections(LoadSpec.Target.of(cluster.endpoints(), 1))) {
                connections.compactAll();
            }
        }
        cluster.settle();
    }

    /** Starts a system, runs every load once, and kills the system. */
    public Run run(SystemUnderTest system) throws IOException, InterruptedException {
        try (LoopbackCluster cluster = started(system)) {
            List<Measured> measured = new ArrayList<>();
            for (LoadSpec load : loads) {
                progress.accept(described(load) + ", " + system.label());
                measured.add(under(system::connect, cluster, cluster.endpoints(), load, () -> {}));
            }
            return new Run(system.label(), measured);
        }
    }

    private LoopbackCluster started(SystemUnderTest system) throws IOException, InterruptedException {
        progress.accept("starting " + system.label() + (firstWarmUpSeconds == 0 ? "" : ", warming it up"));
        LoopbackCluster cluster = LoopbackCluster.start(system, folder);
        try {
            LoadSpec first = loads.get(0).withAtLeast(WARM_UP_CLIENTS);
            LoadSpec.Target target = LoadSpec.Target.of(cluster.endpoints(), first.clients());
            try (LoadClient caller = system.connect(target)) {
                new LoadGenerator(caller).preload(loads);
            }
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(firstWarmUpSeconds);
            int seconds = Math.max(1, firstWarmUpSeconds / loads.size());
            for (int i = 0; System.nanoTime() - endNanos < 0; i++) {
                LoadSpec next = loads.get(i % loads.size()).withAtLeast(WARM_UP_CLIENTS);
                under(system::connect, cluster, cluster.endpoints(), next.lasting(seconds), () -> {});
            }
            compactAndSettle(system, cluster);
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private interface Connector {
        LoadClient connect(LoadSpec.Target target) throws IOException;
    }

    private static Measured under(
            Connector connector,
            LoopbackCluster cluster,
            List<String> endpoints,
            LoadSpec load,
            LoadGenerator.Work afterwards)
            throws IOException, InterruptedException {
        LoadSpec.Target target = LoadSpec.Target.of(endpoints, load.mostOutstanding());
        try (LoadClient caller = connector.connect(target)) {
            ProcessUsage before = cluster.usage();
            LoadResult result = new LoadGenerator(caller).run(load);
            long residentMiB = cluster.usage().residentMiB();
            afterwards.run();
            ProcessUsage after = cluster.usage();
            double cpuSeconds = after.cpuSeconds() - before.cpuSeconds();
            double calls = Math.max(1, result.perSecond() * (load.warmupSeconds() + result.seconds()));
            double written = (after.writtenBytes() - before.writtenBytes()) / calls;
            return new Measured(result, cpuSeconds, residentMiB, 1e6 * cpuSeconds / calls, written);
        }
    }
}
