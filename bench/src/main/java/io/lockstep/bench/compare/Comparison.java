package io.lockstep.bench.compare;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.JavaClientPuts;
import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WatchedPuts;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProcessUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the same loads on two systems in pairs. The two runs of a pair are adjacent, so that the machine's speed is the
 * same for both, and their order alternates. Both systems stay up from the first load to the last, because a restarted
 * JVM would be cold. The idle system only sends heartbeats; pausing it with a signal would cause an election each time
 * it continues.
 *
 * <p>First each load has one cold pair. Then each gets up to half of its {@link WarmUp}, and the rest right before its
 * warm pairs. The loads share most of their code, so the first one would otherwise be measured less warm than the last.
 */
public final class Comparison {
    /**
     * The least number of clients in a warm-up. A single client makes too few calls for the JVM to compile the code.
     */
    static final int WARM_UP_CLIENTS = 64;

    private final List<LoadSpec> loads;
    private final int firstWarmUpSeconds;
    private final boolean followersOnly;
    private final Path folder;
    private final Consumer<String> progress;

    /** Each run has its own seed. Otherwise it would repeat the keys of the previous one, and find them cached. */
    private long runs;

    /**
     * @param firstWarmUpSeconds the time limit of the warm-up of each load on each system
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
     *
     * @param compilerCores the cores that the JIT compilers of the members and of this process used during the load
     */
    public record Measured(
            LoadResult load,
            double serverCpuSeconds,
            long serverResidentMiB,
            double serverCpuMicrosPerCall,
            double writtenBytesPerCall,
            double compilerCores) {}

    /** All loads, in their order, on one system. */
    public record Run(String system, List<Measured> measured) {}

    /** Each load on each system, one right after the other. */
    public record Pair(Run subject, Run peer) {}

    /** The first run of each load, the warm-ups after it, and the warm runs. */
    public record Result(Pair cold, List<WarmUp> warmUps, List<Pair> warm) {}

    private record Side(SystemUnderTest system, LoopbackCluster cluster, Map<LoadSpec, WarmUp> warmUps) {
        Side(SystemUnderTest system, LoopbackCluster cluster) {
            this(system, cluster, new HashMap<>());
        }
    }

    /** Starts both systems, runs each load on each once cold and {@code count} times warm, and kills them. */
    public Result pairs(int count, SystemUnderTest subject, SystemUnderTest peer)
            throws IOException, InterruptedException {
        WarmUp.generator(loads, firstWarmUpSeconds, folder);
        Supplier<Pair> empty =
                () -> new Pair(new Run(subject.label(), new ArrayList<>()), new Run(peer.label(), new ArrayList<>()));
        Result result = new Result(
                empty.get(),
                new ArrayList<>(),
                Stream.generate(empty).limit(count).toList());
        try (LoopbackCluster ours = started(subject);
                LoopbackCluster theirs = started(peer)) {
            List<Side> sides = List.of(new Side(peer, theirs), new Side(subject, ours));
            for (LoadSpec load : loads) {
                measureInto(List.of(result.cold()), "cold", sides, load.lasting(load.seconds()));
            }
            for (Side side : sides) {
                beginWarmUps(side);
            }
            for (LoadSpec load : loads) {
                for (Side side : sides) {
                    result.warmUps().add(finishWarmUp(side, load));
                }
                measureInto(result.warm(), "warm", sides, load);
            }
            return result;
        }
    }

    private void measureInto(List<Pair> pairs, String state, List<Side> peerAndSubject, LoadSpec load)
            throws IOException, InterruptedException {
        List<RoundResults<Measured>> both = RoundResults.inTurn(
                pairs.size(),
                peerAndSubject,
                pair -> progress.accept(described(load) + ", " + state + " pair " + pair),
                (side, pair) -> measure(side, load));
        for (int i = 0; i < pairs.size(); i++) {
            pairs.get(i).peer().measured().add(both.get(0).results().get(i));
            pairs.get(i).subject().measured().add(both.get(1).results().get(i));
        }
    }

    private void beginWarmUps(Side side) throws IOException, InterruptedException {
        if (!side.system().hasJitCompiler()) {
            return;
        }
        progress.accept("warming up " + side.system().label());
        for (LoadSpec load : loads) {
            side.warmUps().put(load, warmUp(side, load, firstWarmUpSeconds / 2).resumed());
        }
    }

    private WarmUp finishWarmUp(Side side, LoadSpec load) throws IOException, InterruptedException {
        WarmUp warmUp = warmUp(side, load, firstWarmUpSeconds);
        progress.accept(warmUp.summary());
        return warmUp;
    }

    private WarmUp warmUp(Side side, LoadSpec load, int limitSeconds) throws IOException, InterruptedException {
        // At a low rate the compilers would rest although the code is still cold.
        LoadSpec burst =
                (load.ratePerSecond() > 0 ? load.withAtLeast(WARM_UP_CLIENTS) : load).lasting(WarmUp.BURST_SECONDS);
        return side.warmUps()
                .getOrDefault(
                        load,
                        WarmUp.begun(described(load) + ", " + side.system().label(), 0))
                .untilRested(limitSeconds, () -> WarmUp.round(side.cluster().processes(), () -> measure(side, burst)));
    }

    private static String described(LoadSpec load) {
        return load.mix().label() + ", " + LoadSpec.pace(load.clients(), load.ratePerSecond());
    }

    /** Runs one load on an idle cluster of the etcd v3 API, and waits until the cluster is idle again. */
    public static Measured measure(LoopbackCluster cluster, LoadSpec load) throws IOException, InterruptedException {
        try (LoadClient client = new GrpcConnections(LoadSpec.Target.of(cluster.endpoints(), load.mostOutstanding()))) {
            Measured measured = under(client, cluster, load, () -> {});
            cluster.settle();
            return measured;
        }
    }

    private Measured measure(Side side, LoadSpec load) throws IOException, InterruptedException {
        LoopbackCluster cluster = side.cluster();
        List<String> endpoints = new ArrayList<>(cluster.endpoints());
        if (followersOnly && side.system().hasFollowers()) {
            endpoints.remove(side.system().leaderOf(cluster));
        }
        try (LoadClient client = connect(side.system(), endpoints, load)) {
            return under(client, cluster, load.reseeded(++runs), () -> compactAndSettle(side.system(), cluster));
        }
    }

    /** The null server gets plain puts in place of those that need a client of their own. */
    private static LoadClient connect(SystemUnderTest system, List<String> endpoints, LoadSpec load)
            throws InterruptedException {
        if (system.hasFollowers() && load.mix() == WorkloadMix.WATCHED_PUT) {
            return new WatchedPuts(system.connect(LoadSpec.Target.of(endpoints, 1)), load.keys());
        }
        if (system.hasFollowers() && load.mix() == WorkloadMix.JAVA_PUT) {
            return new JavaClientPuts(endpoints, system.clientTls());
        }
        return system.connectLean(endpoints);
    }

    /** Compacts as Kubernetes does. Without that, a layout that defers its work would look faster than it is. */
    private static void compactAndSettle(SystemUnderTest system, LoopbackCluster cluster)
            throws IOException, InterruptedException {
        if (system.hasFollowers()) {
            try (GrpcConnections connections = system.connect(LoadSpec.Target.of(cluster.endpoints(), 1))) {
                connections.compactAll();
            }
        }
        cluster.settle();
    }

    /** Starts a system, warms up and runs every load once, and kills the system. */
    public Run run(SystemUnderTest system) throws IOException, InterruptedException {
        try (LoopbackCluster cluster = started(system)) {
            Side side = new Side(system, cluster);
            List<Measured> measured = new ArrayList<>();
            for (LoadSpec load : loads) {
                finishWarmUp(side, load);
                measured.add(measure(side, load));
            }
            return new Run(system.label(), measured);
        }
    }

    private LoopbackCluster started(SystemUnderTest system) throws IOException, InterruptedException {
        progress.accept("starting " + system.label());
        LoopbackCluster cluster = LoopbackCluster.start(system, folder);
        try {
            try (LoadClient client = system.connectLean(cluster.endpoints())) {
                new LoadGenerator(client).preload(loads);
            }
            compactAndSettle(system, cluster);
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static Measured under(
            LoadClient client, LoopbackCluster cluster, LoadSpec load, LoadGenerator.Work afterwards)
            throws IOException, InterruptedException {
        ProcessUsage before = cluster.usage();
        JitCompilers compilers = JitCompilers.of(cluster.processes());
        LoadResult result = new LoadGenerator(client).run(load);
        double seconds = load.warmupSeconds() + result.seconds();
        double compilerCores = JitCompilers.of(cluster.processes()).cpuSecondsSince(compilers) / seconds;
        long residentMiB = cluster.usage().residentMiB();
        afterwards.run();
        ProcessUsage after = cluster.usage();
        double cpuSeconds = after.cpuSeconds() - before.cpuSeconds();
        double calls = Math.max(1, result.perSecond() * seconds);
        double written = (after.writtenBytes() - before.writtenBytes()) / calls;
        return new Measured(result, cpuSeconds, residentMiB, 1e6 * cpuSeconds / calls, written, compilerCores);
    }
}
