package io.lockstep.bench.compare;

import io.lockstep.bench.compare.LightLoadTarget.Visit;
import io.lockstep.bench.load.LoadClient;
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
 * separately. The warm-up consists of single puts, because a JVM compiles a method after a number of calls, and
 * concurrent puts share a few log entries.
 *
 * <p>In a new cluster's first seconds the latency falls by a factor of ten or more. Their median therefore hides the
 * worst of them, and changes much with the CPU time that the members get. So it is taken over several starts, next to
 * the mean and the p99.
 *
 * @param warmUpSeconds the time limit of the warm-up
 */
public record LightLoadComparison(LoadSpec lone, int pairs, int warmUpSeconds, Path folder, Consumer<String> progress) {
    private static final int RATE_PER_SECOND = 100;
    private static final int WARM_UP_PUTS = 8_000;
    private static final Duration LONE_TURN = Duration.ofMillis(150);
    private static final Duration RATE_TURN = Duration.ofMillis(250);
    private static final Duration FIRST_SECONDS = Duration.ofSeconds(10);
    private static final int MAX_COLD_STARTS = 3;
    private static final int PAIRS_FOR_EACH_COLD_START = 10;

    /** The intervals of the cold figures are the range of the starts. */
    public record Result(List<PairedRatio> cold, List<WarmUp> warmUps, List<PairedRatio> warm) {}

    public Result run(SystemUnderTest subject, SystemUnderTest peer) throws IOException, InterruptedException {
        progress.accept("warming up the client");
        WarmUp.generator(List.of(lone, light()), warmUpSeconds, folder);
        List<PairedRatio> cold = compareCold(List.of(subject, peer));
        try (LoopbackCluster peerCluster = LoopbackCluster.start(peer, folder);
                LightLoadTarget theirs = new LightLoadTarget(peer, peerCluster)) {
            WarmUp ofPeer = warmUp(theirs);
            try (LoopbackCluster subjectCluster = LoopbackCluster.start(subject, folder);
                    LightLoadTarget ours = new LightLoadTarget(subject, subjectCluster)) {
                WarmUp ofSubject = warmUp(ours);
                return new Result(cold, List.of(ofPeer, ofSubject), compare(ours, theirs));
            }
        }
    }

    private List<PairedRatio> compareCold(List<SystemUnderTest> systems) throws IOException, InterruptedException {
        int count = Math.max(1, Math.min(MAX_COLD_STARTS, pairs / PAIRS_FOR_EACH_COLD_START));
        var starts = RoundResults.inTurn(count, systems, (system, start) -> firstSeconds(system));
        return List.of(
                PairedRatio.ofEach("100 puts/s, first 10 s: median ms", starts, run -> run.percentileMillis(50)),
                PairedRatio.ofEach("100 puts/s, first 10 s: mean ms", starts, RunLatencies::meanMillis),
                PairedRatio.ofEach("100 puts/s, first 10 s: p99 ms", starts, run -> run.percentileMillis(99)));
    }

    /** Calls all members as soon as they answer. Even a search for the leader would give their compilers time. */
    private RunLatencies firstSeconds(SystemUnderTest system) throws IOException, InterruptedException {
        try (LoopbackCluster cluster = LoopbackCluster.start(system, folder);
                LoadClient members = system.connectLean(cluster.endpoints())) {
            double cpuBefore = cluster.usage().cpuSeconds();
            RunLatencies run = new LoadGenerator(members).turn(light(), FIRST_SECONDS);
            progress.accept(NumberFormatting.figure(
                    "the first 10 s of %s: median %.1f ms, with %.1f s of CPU time",
                    system.label(), run.percentileMillis(50), cluster.usage().cpuSeconds() - cpuBefore));
            return run;
        }
    }

    private WarmUp warmUp(LightLoadTarget target) throws IOException, InterruptedException {
        LoopbackCluster cluster = target.cluster();
        progress.accept("warming up " + cluster.label());
        Duration halfOfBurst = Duration.ofSeconds(WarmUp.BURST_SECONDS).dividedBy(2);
        int puts = 0;
        int seconds = 0;
        for (; seconds < warmUpSeconds && puts < WARM_UP_PUTS; seconds += WarmUp.BURST_SECONDS) {
            puts += target.visit(lone, halfOfBurst).both().calls();
        }
        if (puts < WARM_UP_PUTS) {
            progress.accept(
                    cluster.label() + " has had only " + puts + " of " + WARM_UP_PUTS + " puts: raise --first-warmup");
        }
        WarmUp warmUp = WarmUp.begun("lone puts, " + cluster.label(), seconds)
                .untilRested(
                        warmUpSeconds, () -> WarmUp.round(cluster.processes(), () -> target.visit(lone, halfOfBurst)));
        progress.accept(warmUp.summary());
        cluster.settle();
        return warmUp;
    }

    private List<PairedRatio> compare(LightLoadTarget ours, LightLoadTarget theirs)
            throws IOException, InterruptedException {
        progress.accept("taking turns");
        List<LightLoadTarget> sides = List.of(ours, theirs);
        var light = RoundResults.inTurn(pairs, sides, (target, pair) -> target.visit(light(), RATE_TURN));
        PairedRatio memory =
                PairedRatio.once("memory of a member: MiB", ours.residentMiBOfAMember(), theirs.residentMiBOfAMember());
        var alone = RoundResults.inTurn(pairs, sides, (target, pair) -> target.visit(lone, LONE_TURN));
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
