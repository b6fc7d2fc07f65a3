package io.lockstep.bench;

import io.lockstep.bench.compare.LocalCluster;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Runs loads on a source and looks at its standby meanwhile. A cluster without a standby is given as both: it is then asked in the same
 * way, so the questions cost both sides of a comparison the same.
 */
final class StandbyTurns implements AutoCloseable {
    private static final long FOLLOW_SECONDS = 30;

    /** The CPU times are microseconds for each put, of all members of a site together. */
    record Turn(LoadResult puts, double sourceCpuMicros, double standbyCpuMicros, StandbyLag lag) {}

    private final LocalCluster source;
    private final LocalCluster standby;
    private final Connections toSource;
    private final Connections toStandby;

    StandbyTurns(LocalCluster source, LocalCluster standby, int clients) {
        this.source = source;
        this.standby = standby;
        this.toSource = new Connections(LoadSpec.Target.of(source.endpoints(), clients));
        this.toStandby = new Connections(LoadSpec.Target.of(standby.endpoints(), 1));
    }

    /** Makes the standby follow the source. */
    void follow() {
        var unused = SitesGrpc.newBlockingStub(toStandby.channel(0))
                .withDeadlineAfter(FOLLOW_SECONDS, TimeUnit.SECONDS)
                .follow(FollowSiteRequest.newBuilder()
                        .addAllEndpoints(source.endpoints())
                        .build());
    }

    /** A turn lasts until the standby has caught up, so all of its work counts. */
    Turn run(LoadSpec load) throws IOException, InterruptedException {
        double sourceBefore = source.usage().cpuSeconds();
        double standbyBefore = standby.usage().cpuSeconds();
        StandbyLag lag = new StandbyLag(toSource.channel(0), toStandby.channel(0));
        LoadResult puts = new LoadGenerator(toSource).runBeside(load, () -> lag.sample(load.seconds()));
        lag.awaitStandby();
        source.settle();
        standby.settle();
        return new Turn(puts, cpuMicros(source, sourceBefore, puts), cpuMicros(standby, standbyBefore, puts), lag);
    }

    private static double cpuMicros(LocalCluster site, double secondsBefore, LoadResult puts) throws IOException {
        return 1e6 * (site.usage().cpuSeconds() - secondsBefore) / Math.max(1, puts.operations());
    }

    @Override
    public void close() {
        toSource.close();
        toStandby.close();
    }
}
