package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import java.io.IOException;
import java.util.List;

/**
 * Slows the leader down, waits for another member to lead, and times puts at the two others. The puts without the
 * fault come last, so that they have the same leader and a JVM that is at least as warm.
 */
final class Handover {
    static final String REQUIREMENT = "a handover, then puts as fast";
    static final PerformanceAim AIM = PerformanceAim.atMost(15, "s");

    private static final int TIMEOUT_SECONDS = 60;
    /** etcd has no rule that would make it hand over later. */
    private static final int ETCD_TIMEOUT_SECONDS = 15;

    private static final int WARMUP_SECONDS = 2;
    /** Two medians count as equal within this ratio plus {@link #NOISE_MILLIS}. Either fault adds 150 ms or more. */
    private static final double NOISE_RATIO = 1.5;

    private static final double NOISE_MILLIS = 2;

    private Handover() {}

    /** Slows down the member with this number. */
    interface Fault {
        void on(int member) throws IOException, InterruptedException;
    }

    static Outcome measure(SlowCluster cluster, Fault slowDown, int seconds) throws IOException, InterruptedException {
        cluster.run(SlowCluster.ALL, Loads.LIGHT_PUTS.lasting(WARMUP_SECONDS));
        int leader = cluster.leader();
        List<Integer> others = SlowCluster.others(leader);
        int timeoutSeconds = cluster.server().isEtcd() ? ETCD_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
        double[] handoverSeconds = new double[1];
        cluster.runDuring(others, Loads.LIGHT_PUTS, () -> {
            long beginNanos = System.nanoTime();
            slowDown.on(leader);
            handoverSeconds[0] = cluster.secondsUntilSuccessor(leader, beginNanos, timeoutSeconds);
        });
        LoadSpec half = Loads.LIGHT_PUTS.lasting(Math.max(1, seconds / 2));
        LoadResult withFault = cluster.run(others, half);
        cluster.heal();
        return judge(
                handoverSeconds[0],
                withFault.p50Millis(),
                cluster.run(others, half).p50Millis(),
                withFault.failed());
    }

    /** @param seconds the time until the handover; infinite if there was none */
    static Outcome judge(double seconds, double putMillis, double healthyMillis, long failed) {
        boolean moved = Double.isFinite(seconds);
        return Outcome.of(
                        moved && failed == 0 && putMillis <= NOISE_RATIO * healthyMillis + NOISE_MILLIS,
                        "%s; puts %.1f ms (healthy %.1f), %d failed",
                        moved ? figure("after %.1f s", seconds) : "no handover",
                        putMillis,
                        healthyMillis,
                        failed)
                .withValue(seconds);
    }
}
