package io.lockstep.bench.compare;

import io.lockstep.bench.compare.LightLoadTarget.Visit;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.RunLatencies;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Compares two systems under the load that most clusters have: one put at a time, or a hundred a second.
 *
 * <p>The speed of a virtual machine changes within seconds. So the systems take turns of less than a second, and only
 * neighbouring turns are compared. A put at a follower takes one more hop, so the leader and a follower are measured
 * separately. The warm-up is a fixed number of single puts, because a JVM compiles a method after a number of calls,
 * and concurrent puts share a few log entries.
 *
 * @param warmUpSeconds the time limit of the warm-up
 */
public record LightLoadComparison(LoadSpec lone, int pairs, int warmUpSeconds, Path folder, Consumer<String> progress) {
    private static final int RATE_PER_SECOND = 100;
    private static final int WARM_UP_PUTS = 8_000;
    private static final Duration LONE_TURN = Duration.ofMillis(150);
    private static final Duration RATE_TURN = Duration.ofMillis(250);
    private static final Duration HALF_OF_COLD_START = Duration.ofSeconds(5);

    public List<PairedRatio> run(SystemUnderTest subject, SystemUnderTest peer)
            throws IOException, InterruptedException {
        warmUpClient();
        try (LoopbackCluster peerCluster = LoopbackCluster.start(peer, folder);
                LightLoadTarget theirs = new LightLoadTarget(peerCluster)) {
            double theirColdStart = warmUpCluster(theirs, peer.label());
            try (LoopbackCluster subjectCluster = LoopbackCluster.start(subject, folder);
                    LightLoadTarget ours = new LightLoadTarget(subjectCluster)) {
                double ourColdStart = warmUpCluster(ours, subject.label());
                return compare(
                        ours,
                        theirs,
                        PairedRatio.once("100 puts/s, first 10 s: median ms", ourColdStart, theirColdStart));
            }
        }
    }

    /** Otherwise the JIT compilation in this process would slow down the first system. */
    private void warmUpClient() throws IOException, InterruptedException {
        progress.accept("warming up the client");
        try (LoopbackCluster server = LoopbackCluster.start(new SystemUnderTest.Null(), folder);
                GrpcConnections connection = new GrpcConnections(LoadSpec.Target.of(server.endpoints(), 1))) {
            for (int second = 0; second < Math.min(10, warmUpSeconds); second++) {
                new LoadGenerator(connection).turn(second % 5 == 4 ? light() : lone, Duration.ofSeconds(1));
            }
        }
    }

    /** Warms a new cluster up, and returns the median latency of its first puts. */
    private double warmUpCluster(LightLoadTarget side, String label) throws IOException, InterruptedException {
        progress.accept("measuring the first seconds of " + label + ", and warming it up");
        RunLatencies first = side.visit(light(), HALF_OF_COLD_START).both();
        int puts = first.calls();
        for (int second = 0; second < warmUpSeconds && puts < WARM_UP_PUTS; second++) {
            puts += side.visit(lone, Duration.ofMillis(440)).both().calls();
        }
        if (puts < WARM_UP_PUTS) {
            progress.accept(label + " has had only " + puts + " of " + WARM_UP_PUTS + " puts: raise --first-warmup");
        }
        side.settle();
        return first.percentileMillis(50);
    }

    private List<PairedRatio> compare(LightLoadTarget ours, LightLoadTarget theirs, PairedRatio coldStart)
            throws IOException, InterruptedException {
        progress.accept("taking turns");
        List<LightLoadTarget> sides = List.of(ours, theirs);
        var light = RoundResults.inTurn(pairs, sides, (side, pair) -> side.visit(light(), RATE_TURN));
        PairedRatio memory =
                PairedRatio.once("memory of a member: MiB", ours.residentMiBOfAMember(), theirs.residentMiBOfAMember());
        var alone = RoundResults.inTurn(pairs, sides, (side, pair) -> side.visit(lone, LONE_TURN));
        ours.requireSameLeader();
        theirs.requireSameLeader();
        return List.of(
                PairedRatio.ofEach(
                        "lone puts/s, leader", alone, visit -> visit.leader().perSecond()),
                PairedRatio.ofEach(
                        "lone puts/s, follower",
                        alone,
                        visit -> visit.follower().perSecond()),
                PairedRatio.ofAll("lone put: CPU ms", alone, LightLoadComparison::cpuMillisOfAPut),
                PairedRatio.ofEach(
                        "100 puts/s, leader: median ms",
                        light,
                        visit -> visit.leader().percentileMillis(50)),
                PairedRatio.ofEach(
                        "100 puts/s, follower: median ms",
                        light,
                        visit -> visit.follower().percentileMillis(50)),
                PairedRatio.ofAll(
                        "100 puts/s: p99 ms", light, visits -> sum(visits).percentileMillis(99)),
                coldStart,
                memory);
    }

    private LoadSpec light() {
        return new LoadSpec(WorkloadMix.PUT, 1, RATE_PER_SECOND, 0, 1, lone.keys(), lone.seed());
    }

    private static RunLatencies sum(List<Visit> visits) {
        return RunLatencies.sum(visits.stream().map(Visit::both));
    }

    private static double cpuMillisOfAPut(List<Visit> visits) {
        return 1_000
                * visits.stream().mapToDouble(Visit::cpuSeconds).sum()
                / visits.stream()
                        .mapToInt(visit ->
                                visit.leader().calls() + visit.follower().calls())
                        .sum();
    }
}
