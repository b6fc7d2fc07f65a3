package io.lockstep.bench.slow;

import io.lockstep.bench.load.LoadResult;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Counts new terms while no member would be a better leader than another. Terms also show a move there and back. */
final class LeaderStability {
    static final String REQUIREMENT = "no handover";

    /** The history is compacted this often, so that a long load does not fill the quota. */
    private static final long COMPACTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private LeaderStability() {}

    static Outcome withSlowDisks(SlowCluster cluster, int seconds) throws IOException, InterruptedException {
        long term = cluster.term();
        for (int node : SlowCluster.ALL) {
            cluster.slowSyncs(node, Situation.SLOW_SYNC_MILLIS);
        }
        LoadResult puts = cluster.run(SlowCluster.ALL, Loads.LIGHT_PUTS.lasting(seconds));
        return judge(cluster.term() - term, puts);
    }

    static Outcome underFullLoad(SlowCluster cluster, int seconds) throws IOException, InterruptedException {
        long term = cluster.term();
        LoadResult puts = cluster.runDuring(SlowCluster.ALL, Loads.FULL_PUTS, () -> keepCompacting(cluster, seconds));
        return judge(cluster.term() - term, puts);
    }

    private static void keepCompacting(SlowCluster cluster, int seconds) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (endNanos - System.nanoTime() > COMPACTION_NANOS) {
            TimeUnit.NANOSECONDS.sleep(COMPACTION_NANOS);
            cluster.compact();
        }
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
    }

    static Outcome judge(long newTerms, LoadResult puts) {
        if (newTerms == 0 && puts.operations() <= puts.failed()) {
            return Outcome.failed("the leader stayed, but most puts failed: " + puts.firstError());
        }
        return Outcome.of(
                newTerms == 0,
                "%d new terms in %.0f s; %,.0f puts/s, median %.0f ms, %,d failed",
                newTerms,
                puts.seconds(),
                puts.perSecond(),
                puts.p50Millis(),
                puts.failed());
    }
}
