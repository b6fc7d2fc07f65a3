package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.lease.LeaseLoad;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.OverloadGenerator;
import io.lockstep.harness.cluster.ProbeLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Measures what a cluster serves under a CPU limit, offers five times as much, and times its return to a light load. The
 * members start under the limit, so that they configure themselves for it. They warm up without it, which is quicker.
 */
final class OverloadRecovery {
    private static final int MAX_RECOVERY_SECONDS = 10;

    static final String REQUIREMENT = "back within " + MAX_RECOVERY_SECONDS + " s, and no lease ends";
    static final PerformanceAim AIM = PerformanceAim.atMost(0, "new terms");

    private static final int FACTOR = 5;
    private static final int LEASES = 9;
    private static final int TTL_SECONDS = 10;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final ProbeLoad.Spec LIGHT = new ProbeLoad.Spec(ProbeLoad.Calls.ONE_KEY, 10, Duration.ofSeconds(1));
    /** The cluster is back when no call of the light load has failed for this long. */
    private static final Duration STABLE = Duration.ofSeconds(5);

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

    private OverloadRecovery() {}

    static Outcome measure(SlowCluster cluster, RunSize size) throws IOException, InterruptedException {
        cluster.restartUnderLimit(SlowCluster.ALL, size.millicores());
        cluster.endCpuLimits();
        cluster.run(SlowCluster.ALL, Loads.FULL_MIX.lasting(size.seconds()));
        List<String> endpoints = cluster.endpoints(SlowCluster.ALL);
        try (LeaseLoad leases = new LeaseLoad(endpoints, LEASES, TTL_SECONDS);
                GrpcConnections clients =
                        GrpcConnections.withDeadlines(LoadSpec.Target.of(endpoints, 1), CALL_TIMEOUT)) {
            leases.grant();
            long term = cluster.term();
            cluster.limitCpu(SlowCluster.ALL, size.millicores());
            LoadResult capacity = cluster.run(SlowCluster.ALL, Loads.FULL_MIX.lasting(size.seconds()));
            String rates = overload(clients, capacity, 3 * size.seconds());
            ProbeLoad.Result light =
                    ProbeLoad.runUntil(cluster.channels(), LIGHT, RECOVERY_TIMEOUT, OverloadRecovery::isBack);
            cluster.endCpuLimits();
            return judge(rates, light, leases.countEnded(), cluster.term() - term);
        }
    }

    /** Returns the rates in words. The last calls are still in flight. */
    private static String overload(GrpcConnections clients, LoadResult capacity, int seconds)
            throws InterruptedException {
        if (capacity.operations() == 0) {
            throw new LoadFailedException("no call succeeded under the CPU limit: " + capacity.firstError());
        }
        LoadSpec load =
                Loads.mixAt((int) Math.ceil(FACTOR * capacity.perSecond())).lasting(seconds);
        long sent = 0;
        long answered = 0;
        for (OverloadGenerator.Second second : new OverloadGenerator(clients, load).run()) {
            sent += second.offered().sum() - second.givenUp().sum();
            answered += second.answered().sum();
        }
        return figure("serves %,.0f/s, and %,d of %,d/s", capacity.perSecond(), answered / seconds, sent / seconds);
    }

    private static boolean isBack(ProbeLoad.Result light) {
        return light.elapsed().minus(light.lastFailure()).compareTo(STABLE) >= 0;
    }

    static Outcome judge(String rates, ProbeLoad.Result light, long endedLeases, long newTerms) {
        double seconds = light.lastFailure().toMillis() / 1e3;
        return Outcome.of(
                        isBack(light) && seconds <= MAX_RECOVERY_SECONDS && endedLeases == 0,
                        "%s; %s after %.1f s, %d of %d leases ended, %d new terms",
                        rates,
                        isBack(light) ? "back" : "not back",
                        seconds,
                        endedLeases,
                        LEASES,
                        newTerms)
                .withValue((double) newTerms);
    }
}
