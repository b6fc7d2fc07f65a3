package io.lockstep.bench;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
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

    static double secondsOf(LoadGenerator.Work work) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        work.run();
        return (System.nanoTime() - beginNanos) / 1e9;
    }
}
