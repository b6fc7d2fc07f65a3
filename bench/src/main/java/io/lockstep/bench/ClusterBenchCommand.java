package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the commands that start a cluster of one system and measure it. */
abstract class ClusterBenchCommand extends MeasurementCommand {
    @Option(
            names = "--system",
            paramLabel = "SYSTEM",
            description = "System to measure: lockstep, installed=FOLDER, etcd or etcd=BINARY.")
    String systemName = "lockstep";

    @Mixin
    ServerOptions servers = new ServerOptions();

    final SystemUnderTest system() {
        return named(systemName);
    }

    final SystemUnderTest named(String word) {
        return checked(() -> servers.named(word));
    }

    /** Starts a cluster, which is removed when the command ends. */
    final LoopbackCluster start(SystemUnderTest of) throws IOException, InterruptedException {
        return own(LoopbackCluster.start(of, servers.folder()));
    }

    /** Opens connections for this many clients, at least one to each member. They are closed when the command ends. */
    final GrpcConnections connect(LoopbackCluster cluster, int clients) {
        return own(new GrpcConnections(LoadSpec.Target.of(cluster.endpoints(), clients)));
    }

    final LoadSpec load(
            WorkloadMix mix, int clients, int ratePerSecond, int warmupSeconds, int seconds, LoadOptions options) {
        return checked(() -> new LoadSpec(
                mix, clients, ratePerSecond, warmupSeconds, seconds, mix.keys(options.keySpec()), options.seed));
    }

    /** Returns an empty table of put latencies; {@link #row} adds one scenario. */
    static TextTable tableOfPuts() {
        return new TextTable("puts", "seconds", "per second", "p50 ms", "p99 ms", "longest ms", "failed");
    }

    static void row(TextTable table, String what, LoadResult result) {
        LoadResult.Latency latency = result.latencyMicros();
        table.row(
                what,
                figure("%,.1f", result.seconds()),
                figure("%,.0f", result.perSecond()),
                figure("%,.1f", latency.p50() / 1_000),
                figure("%,.1f", latency.p99() / 1_000),
                figure("%,.0f", latency.max() / 1_000),
                result.failed());
    }

    static double secondsOf(LoadGenerator.Work work) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        work.run();
        return (System.nanoTime() - beginNanos) / 1e9;
    }
}
