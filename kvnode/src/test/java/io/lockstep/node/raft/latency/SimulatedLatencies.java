package io.lockstep.node.raft.latency;

import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.peer.LatencyReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Members with the ids 0, 1, … that exchange reports once a second. Member 0 leads at first. */
final class SimulatedLatencies {
    IntToLongFunction syncMillis = member -> 2;
    ToLongBiFunction<Integer, Integer> roundTripMillis = (from, to) -> 1;
    ToLongBiFunction<Integer, Integer> paddingMillis = (from, to) -> 0;
    ToLongBiFunction<Integer, Integer> durableIndex = (member, atSecond) -> 100 + atSecond;
    IntUnaryOperator cpuWaitPercent = member -> 0;
    long logBytes = 1_000;
    long leadersTransferNanos;
    boolean transfersFail;
    final Set<Integer> down = new HashSet<>();
    final Set<Integer> ofOldRelease = new HashSet<>();
    final List<Integer> handoverSeconds = new ArrayList<>();
    int leader;
    long term = 1;

    private final List<LatencySamples> samples;
    private final List<SlowLeaderRule> rules;
    private int second = -60;

    /** Runs a healthy minute, which ends at second 0. */
    SimulatedLatencies(int members) {
        samples = LongStream.range(0, members).mapToObj(LatencySamples::new).toList();
        rules = samples.stream().map(SlowLeaderRule::new).toList();
        run(60);
    }

    void slowDisk(int slow, long millis) {
        syncMillis = member -> member == slow ? millis : 2;
    }

    void farMember(int far, long millis) {
        roundTripMillis = (from, to) -> from == far || to == far ? millis : 1;
    }

    void moveLeader(int to) {
        rules.get(to).pin(nanos());
        run(1);
        leader = to;
        term++;
    }

    int leadersPaddingBytes() {
        return samples.get(leader).paddingBytes();
    }

    List<String> slowMembers() {
        return SlowPart.lines(samples.get(0).slowParts());
    }

    SimulatedLatencies run(int seconds) {
        for (int end = second + seconds; second < end; second++) {
            Map<Long, LatencyReport> reports = up().collect(Collectors.toMap(Long::valueOf, this::report));
            up().forEach(member -> endRound(member, reports));
        }
        return this;
    }

    private void endRound(int member, Map<Long, LatencyReport> reports) {
        Map<Long, Long> roundTrips = up().filter(to -> to != member)
                .collect(Collectors.toMap(Long::valueOf, to -> 1_000 * responseMillis(member, to)));
        samples.get(member)
                .add(new LatencyRound(
                        nanos(), reports, roundTrips, logBytes, member == leader ? leadersTransferNanos : 0));
        rules.get(member)
                .judge(new RaftLeadership(leader, term, member == leader), rules.size(), nanos())
                .ifPresent(handover -> {
                    handoverSeconds.add(second);
                    rules.get(member).onHandover(term, nanos());
                    if (!transfersFail) {
                        leader = (int) handover.memberId();
                        term++;
                    }
                });
    }

    private long responseMillis(int from, int to) {
        return roundTripMillis.applyAsLong(from, to)
                + paddingMillis.applyAsLong(from, to) * samples.get(from).paddingBytes() / BandwidthProbes.BYTES;
    }

    private LatencyReport report(int member) {
        LatencyReport.Builder report = samples.get(member)
                .ownFigures()
                .setName("node" + member)
                .setCanLead(true)
                .setCpuWaitPercent(cpuWaitPercent.applyAsInt(member))
                .setDurableIndex(durableIndex.applyAsLong(member, second))
                .setHasHandedOver(rules.get(member).hasHandedOver(nanos()));
        if (logBytes > 0) {
            report.setSyncMicros(1_000 * syncMillis.applyAsLong(member));
        }
        return ofOldRelease.contains(member) ? LatencyReport.getDefaultInstance() : report.build();
    }

    private Stream<Integer> up() {
        return IntStream.range(0, rules.size()).boxed().filter(member -> !down.contains(member));
    }

    private long nanos() {
        return TimeUnit.SECONDS.toNanos(second);
    }
}
