package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.harness.cluster.ProbeLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Counts failed calls and new terms while some members have a CPU limit, and all get 100 calls a second each. */
final class ThrottledService {
    private static final int MAX_FAILED = 100;
    private static final int MAX_TERMS = 2;

    static final String REQUIREMENT = "at most " + MAX_FAILED + " failed calls and " + MAX_TERMS + " terms";
    static final PerformanceAim AIM = PerformanceAim.atMost(1, "s for a call");

    private static final ProbeLoad.Spec LOAD = new ProbeLoad.Spec(ProbeLoad.Calls.ONE_KEY, 50, Duration.ofSeconds(5));

    private ThrottledService() {}

    static Outcome young(SlowCluster cluster, List<Integer> nodes, RunSize size) throws IOException {
        long beginNanos = System.nanoTime();
        cluster.restartUnderLimit(nodes, size.millicores());
        cluster.awaitWrites();
        return measure(cluster, nodes, size, figure("start %.1f s; ", (System.nanoTime() - beginNanos) / 1e9));
    }

    static Outcome warm(SlowCluster cluster, List<Integer> nodes, RunSize size)
            throws IOException, InterruptedException {
        cluster.run(SlowCluster.ALL, Loads.FULL_MIX.lasting(size.seconds()));
        return measure(cluster, nodes, size, "");
    }

    private static Outcome measure(SlowCluster cluster, List<Integer> nodes, RunSize size, String prefix) {
        long term = cluster.term();
        cluster.limitCpu(nodes, size.millicores());
        ProbeLoad.Result calls = ProbeLoad.run(cluster.channels(), LOAD, Duration.ofSeconds(2L * size.seconds()));
        cluster.endCpuLimits();
        return judge(prefix, calls, cluster.term() - term);
    }

    static Outcome judge(String prefix, ProbeLoad.Result calls, long newTerms) {
        double longestSeconds = calls.longest().toMillis() / 1e3;
        return Outcome.of(
                        calls.failed() <= MAX_FAILED && newTerms <= MAX_TERMS,
                        "%s%,d of %,d failed, longest %.2f s, %d new terms",
                        prefix,
                        calls.failed(),
                        calls.calls(),
                        longestSeconds,
                        newTerms)
                .withValue(calls.failed() == 0 ? longestSeconds : Double.POSITIVE_INFINITY);
    }
}
