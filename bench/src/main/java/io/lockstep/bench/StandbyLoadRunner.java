package io.lockstep.bench;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Runs loads on a source, and measures the lag of its standby meanwhile. A cluster without a standby is passed as both
 * source and standby, so that polling costs both sides of the comparison the same.
 */
record StandbyLoadRunner(
        LoopbackCluster source, LoopbackCluster standby, GrpcConnections toSource, GrpcConnections toStandby) {
    private static final long FOLLOW_SECONDS = 30;

    /** The result of one run. CPU times are in microseconds for each put, summed over the members of a site. */
    record Turn(LoadResult puts, double sourceCpuMicros, double standbyCpuMicros, StandbyLag lag) {}

    /** Makes the standby follow the source. */
    void follow() {
        SitesGrpc.newBlockingStub(toStandby.channel(0))
                .withDeadlineAfter(FOLLOW_SECONDS, TimeUnit.SECONDS)
                .follow(FollowSiteRequest.newBuilder()
                        .addAllEndpoints(source.endpoints())
                        .build());
    }

    /** Runs a load and waits until the standby has caught up, so that all of the standby's work is counted. */
    Turn run(LoadSpec load) throws IOException, InterruptedException {
        double sourceBefore = source.usage().cpuSeconds();
        double standbyBefore = standby.usage().cpuSeconds();
        StandbyLag lag = new StandbyLag(toSource.channel(0), toStandby.channel(0));
        LoadResult puts = new LoadGenerator(toSource).runDuring(load, () -> lag.sample(load.seconds()));
        lag.awaitStandby();
        source.settle();
        standby.settle();
        return new Turn(puts, cpuMicros(source, sourceBefore, puts), cpuMicros(standby, standbyBefore, puts), lag);
    }

    private static double cpuMicros(LoopbackCluster site, double secondsBefore, LoadResult puts) throws IOException {
        return 1e6 * (site.usage().cpuSeconds() - secondsBefore) / Math.max(1, puts.operations());
    }
}
