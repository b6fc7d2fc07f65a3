package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.harness.process.Wait;
import java.util.ArrayList;
import java.util.List;

/** Partitions the leader while survivors have slow disks, and measures the time until one of them leads. */
final class ElectionTime {
    private static final int LIMIT_SECONDS = 10;
    static final String REQUIREMENT = "a leader within " + LIMIT_SECONDS + " s";

    private static final int TIMEOUT_SECONDS = 15;
    /** The time for a former leader to reconnect to the other follower, which no call shows. */
    private static final long RECONNECT_MILLIS = 500;

    private ElectionTime() {}

    static Outcome measure(SlowCluster cluster, int slowSurvivors, int rounds) {
        List<Double> seconds = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Wait.millis(RECONNECT_MILLIS);
            int leader = cluster.leader();
            for (int survivor = 0; survivor < slowSurvivors; survivor++) {
                cluster.slowSyncs(SlowCluster.others(leader).get((round + survivor) % 2), Situation.SLOW_SYNC_MILLIS);
            }
            long beginNanos = System.nanoTime();
            cluster.isolate(leader);
            seconds.add(cluster.secondsUntilSuccessor(leader, beginNanos, TIMEOUT_SECONDS));
            cluster.heal();
        }
        return judge(seconds);
    }

    /** @param seconds the time of each try; infinite if no leader was elected */
    static Outcome judge(List<Double> seconds) {
        MinMedianMax spread = MinMedianMax.of(seconds);
        long inTime = seconds.stream().filter(each -> each <= LIMIT_SECONDS).count();
        return Outcome.of(
                        inTime == seconds.size(),
                        "%d of %d in time; median %s, longest %s",
                        inTime,
                        seconds.size(),
                        text(spread.median()),
                        text(spread.greatest()))
                .withValue(spread.median());
    }

    private static String text(double seconds) {
        return Double.isFinite(seconds) ? figure("%.2f s", seconds) : "over " + TIMEOUT_SECONDS + " s";
    }
}
