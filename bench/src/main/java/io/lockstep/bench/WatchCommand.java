package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.WatchComparison.WatchRun;
import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.compare.ServerMemory;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.bench.watch.WatchLoad;
import io.lockstep.bench.watch.WatchResult;
import io.lockstep.bench.watch.WatchSpec;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Measures the delivery of events to many watchers. */
@Command(
        name = "watch",
        description = {
            "Put keys at a fixed rate, and measure how late the events reach many watchers.",
            "",
            "Starts a cluster of three. Exits with 1 if an event is missing, repeated or out of order, or"
                    + " if p99 is too high. With --peer, two systems take turns, and the command prints their ratios"
                    + " instead of checking p99."
        })
final class WatchCommand extends ClusterBenchCommand {
    private static final int MAX_PAIRS = 100;

    @Option(
            names = "--watchers",
            paramLabel = "N",
            description = "Number of watchers. Each watches one key, and they are spread evenly over the keys.")
    int watchers = 10_000;

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys, which are written in turn.")
    int keys = 10_000;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Number of puts started each second, without waiting for responses.")
    int ratePerSecond = 1_000;

    @Option(
            names = "--watchers-per-stream",
            paramLabel = "N",
            description = "Number of watchers on one gRPC stream. jetcd opens a stream for each watcher; Go's client"
                    + " shares one among all.")
    int watchersPerStream = 100;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Number of connections for the watch streams. The puts use the same number of separate"
                    + " connections.")
    int connections = 12;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time.")
    int seconds = 30;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Time before the measurement in which events are checked but not timed.")
    int warmupSeconds = 20;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Time for which 64 clients warm the cluster up with puts before there are watchers. With"
                    + " --peer, an equally long warm-up with watchers is added.")
    int firstWarmupSeconds = 60;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value.")
    int valueBytes = 256;

    @Option(
            names = "--max-p99",
            paramLabel = "MILLIS",
            description = "Limit for the 99th percentile of the time from a put to its event.")
    int maxP99Millis = 200;

    @Option(
            names = "--peer",
            paramLabel = "SYSTEM",
            showDefaultValue = Visibility.NEVER,
            description = "System to compare with. This option and --system take the same names as in \"kv bench"
                    + " compare\".")
    @Nullable
    String peer;

    @Option(names = "--pairs", paramLabel = "N", description = "With --peer: number of runs on each system.")
    int pairs = 5;

    @Override
    boolean measure() throws IOException, InterruptedException {
        WatchSpec spec = checked(() ->
                new WatchSpec(watchers, keys, watchersPerStream, ratePerSecond, warmupSeconds, seconds, valueBytes));
        within("--first-warmup", firstWarmupSeconds, 0, LoadSpec.MAX_SECONDS);
        SystemUnderTest system = system();
        printLine(
                "%s, %d members: %,d watchers of %,d keys on %,d streams of %d connections, %,d puts/s for %d s",
                peer == null ? system.label() : system.label() + " and " + peer + " in turn",
                system.members(),
                watchers,
                keys,
                spec.streams(),
                connections,
                ratePerSecond,
                warmupSeconds + seconds);
        if (peer == null) {
            LoopbackCluster cluster = start(system);
            warmUp(cluster, firstWarmupSeconds);
            return measure(cluster, spec);
        }
        within("--pairs", pairs, 1, MAX_PAIRS);
        SystemUnderTest other = named(peer);
        LoopbackCluster cluster = start(system);
        LoopbackCluster theirs = start(other);
        int half = (firstWarmupSeconds + 1) / 2;
        // The load generator is cold at first too, so the cluster that is warmed up first gets fewer puts. The
        // order A, B, B, A evens that out.
        for (LoopbackCluster each : List.of(cluster, theirs, theirs, cluster)) {
            warmUp(each, half);
            watchedWarmUp(each, spec, half);
        }
        return compare(cluster, theirs, spec);
    }

    /** Warms up with puts at full speed. At the measured rate, the JVM would need far longer to compile its code. */
    private void warmUp(LoopbackCluster cluster, int forSeconds) throws IOException, InterruptedException {
        if (forSeconds == 0) {
            return;
        }
        LoadSpec.KeySpec notWatched = new LoadSpec.KeySpec(keys, false, valueBytes);
        Comparison.measure(
                cluster, new LoadSpec(WorkloadMix.PUT, Comparison.WARM_UP_CLIENTS, 0, 0, forSeconds, notWatched, 1));
    }

    /** Warms up the code that only watchers use. */
    private void watchedWarmUp(LoopbackCluster cluster, WatchSpec spec, int forSeconds)
            throws IOException, InterruptedException {
        if (forSeconds > 0) {
            run(cluster, spec.lasting(forSeconds), () -> {});
        }
    }

    private boolean measure(LoopbackCluster cluster, WatchSpec spec) throws IOException, InterruptedException {
        ServerMemory without = ServerMemory.of(cluster);
        WatchRun run = run(cluster, spec, () -> memory(without, ServerMemory.of(cluster)));
        printLine("CPU time of all members: %.2f ms for each put, with its events", run.cpuMillis());
        return print(run.result());
    }

    /** @param look runs after all watchers are created and before the first put */
    private WatchRun run(LoopbackCluster cluster, WatchSpec spec, LoadGenerator.Work look)
            throws IOException, InterruptedException {
        LoadSpec.Target target = checked(() -> new LoadSpec.Target(cluster.endpoints(), connections));
        try (GrpcConnections forPuts = new GrpcConnections(target);
                GrpcConnections forWatchers = new GrpcConnections(target);
                WatchLoad load = new WatchLoad(spec, forPuts)) {
            load.watch(forWatchers);
            look.run();
            load.warmUp();
            double cpuBefore = cluster.usage().cpuSeconds();
            WatchResult result = load.run();
            double cpuSeconds = cluster.usage().cpuSeconds() - cpuBefore;
            return new WatchRun(result, 1_000 * cpuSeconds / (spec.ratePerSecond() * spec.seconds()));
        }
    }

    private boolean compare(LoopbackCluster ours, LoopbackCluster theirs, WatchSpec spec)
            throws IOException, InterruptedException {
        IntConsumer progress = pair -> printNote("pair " + pair + " of " + pairs);
        List<RoundResults<WatchRun>> both =
                RoundResults.inTurn(pairs, List.of(theirs, ours), progress, (cluster, pair) -> {
                    cluster.settle();
                    return run(cluster, spec, () -> {});
                });
        WatchComparison measured = new WatchComparison(ours.label(), theirs.label(), both.get(1), both.get(0));
        printLine("%s", measured);
        return measured.areWhole();
    }

    private void memory(ServerMemory without, ServerMemory with) {
        if (without.liveHeapBytes().isPresent() && with.liveHeapBytes().isPresent()) {
            long before = without.liveHeapBytes().getAsLong();
            long after = with.liveHeapBytes().getAsLong();
            printLine(
                    "live heap of all members: %,d KiB without watchers, %,d KiB with them: %,d bytes each",
                    before >> 10, after >> 10, Math.max(0, after - before) / watchers);
        }
        printLine(
                "resident memory of all members: %,d MiB without watchers, %,d MiB with them",
                without.residentMiB(), with.residentMiB());
    }

    private boolean print(WatchResult result) {
        boolean whole = result.missing() == 0 && result.astray() == 0;
        boolean fast = result.p99Millis() < maxP99Millis;
        printLine(new TextTable("puts", "failed", "events", "missing", "astray", "p50 ms", "p99 ms", "max ms", "held")
                .row(
                        (long) result.puts(),
                        (long) result.failedPuts(),
                        result.arrived(),
                        result.missing(),
                        result.astray(),
                        figure("%,.1f", result.p50Millis()),
                        figure("%,.1f", result.p99Millis()),
                        figure("%,.1f", result.maxMillis()),
                        whole && fast ? "yes" : "NO"));
        return whole && fast;
    }
}
