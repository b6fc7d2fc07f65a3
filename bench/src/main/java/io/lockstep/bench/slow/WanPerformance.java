package io.lockstep.bench.slow;

import io.lockstep.bench.load.LoadResult;
import java.io.IOException;
import java.util.List;

/** Measures reads and large puts while all members are far from each other. The clients are close to their member. */
final class WanPerformance {
    static final String REQUIREMENT = "no call fails";
    static final PerformanceAim READ_AIM = PerformanceAim.atMost(1.2, "round trips");

    /** TCP's BBR keeps the old round trip for 10 s. These calls are not timed, but their failures count. */
    private static final int WARMUP_SECONDS = 12;

    private WanPerformance() {}

    static Outcome reads(SlowCluster cluster, int node, int seconds) throws IOException, InterruptedException {
        separate(cluster);
        LoadResult reads = cluster.run(List.of(node), Loads.READS.lasting(seconds));
        return judgeReads(reads.p50Millis(), reads.failed());
    }

    static Outcome puts(SlowCluster cluster, int seconds) throws IOException, InterruptedException {
        List<Integer> leader = List.of(cluster.leader());
        separate(cluster);
        LoadResult warmup = cluster.run(leader, Loads.LARGE_PUTS.lasting(WARMUP_SECONDS));
        LoadResult puts = cluster.run(leader, Loads.LARGE_PUTS.lasting(seconds));
        return judgePuts(puts.perSecond(), warmup.failed() + puts.failed());
    }

    private static void separate(SlowCluster cluster) {
        for (int node : SlowCluster.ALL) {
            cluster.delayLinks(node, Situation.FAR_ROUND_TRIP_MILLIS);
        }
    }

    /** @param medianMillis 0 if no read succeeded */
    static Outcome judgeReads(double medianMillis, long failed) {
        if (medianMillis == 0) {
            return Outcome.of(false, "no read succeeded, %d failed", failed);
        }
        double roundTrips = medianMillis / Situation.FAR_ROUND_TRIP_MILLIS;
        return Outcome.of(failed == 0, "median %.2f round trips, %d failed", roundTrips, failed)
                .withValue(roundTrips);
    }

    static Outcome judgePuts(double perSecond, long failed) {
        double rate = perSecond * Loads.LARGE_BYTES / Loads.MIB;
        return Outcome.of(failed == 0 && rate > 0, "%.1f MiB/s, %d failed", rate, failed)
                .withValue(rate);
    }
}
