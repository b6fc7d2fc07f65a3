package io.lockstep.node.raft.latency;

import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Condenses the latest rounds of latency measurements into one value for each disk and each link.
 *
 * <p>In each round, all members report how long they took to sync the same log entry. Large writes or a burst of writes
 * therefore affect all members alike, and make no member look slower than the others.
 *
 * <p>This class has no clock or I/O.
 */
final class LatencySamples {
    /** A reported sync time, round-trip time or CPU wait is computed from this many of the newest samples. */
    static final int WINDOW = 5;

    static final int MIN_SAMPLES = 3;

    /**
     * Every node is short of CPU for a while after it starts. A shortage is considered persistent only if it shows in
     * most of this many rounds.
     */
    private static final int LASTING_ROUNDS = 60;

    /**
     * Sync times expire after this long. Without writes there are no new measurements, and the disk may have recovered
     * in the meantime.
     */
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * If the log grows by at least this many bytes in a round, the leader's own entries may be the cause of a link's
     * delay.
     */
    private static final long BUSY_BYTES = 512 << 10;

    /**
     * A transfer that has lasted this long also marks a round as busy. A large entry adds to the log in only one round,
     * but may saturate a low-bandwidth link for many rounds.
     */
    private static final long BUSY_TRANSFER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long self;
    private final LogLag lag;
    private final BandwidthProbes probes = new BandwidthProbes();
    private final Deque<LatencyRound> syncRounds = new ArrayDeque<>();
    private final Deque<LatencyRound> lastRounds = new ArrayDeque<>();
    private final Map<Long, LinkSamples> links = new HashMap<>();
    private final Map<Long, LinkLatency> unloadedLinks = new HashMap<>();
    private Map<Long, LatencyReport> newest = Map.of();
    private int quietRounds = LinkSamples.MAX_SAMPLES;

    LatencySamples(long self) {
        this.self = self;
        this.lag = new LogLag(self);
    }

    void add(LatencyRound round) {
        newest = round.reports();
        lastRounds.addFirst(round);
        if (lastRounds.size() > LASTING_ROUNDS) {
            lastRounds.removeLast();
        }
        if (reportOf(self, newest).hasSyncMicros()) {
            syncRounds.add(round);
        }
        if (syncRounds.size() > WINDOW) {
            syncRounds.remove();
        }
        syncRounds.removeIf(old -> round.nowNanos() - old.nowNanos() > MAX_AGE_NANOS);
        lag.add(round);
        if (paddingBytes() == 0) {
            addRoundTrips(round);
        }
        probes.add(round, ownLinks());
        boolean isQuiet =
                round.logBytes() < BUSY_BYTES && round.transferNanos() < BUSY_TRANSFER_NANOS && !probes.fillsALink();
        quietRounds = isQuiet ? Math.min(LinkSamples.MAX_SAMPLES, quietRounds + 1) : 0;
        unloadedLinks.keySet().retainAll(links.keySet());
        ownLinks().forEach((id, link) -> unloadedLinks.merge(id, link, this::unloaded));
    }

    /** How much padding the next round must have. */
    int paddingBytes() {
        return probes.dueBytes();
    }

    private void addRoundTrips(LatencyRound round) {
        links.entrySet()
                .removeIf(link -> !round.roundTripMicros().containsKey(link.getKey())
                        && link.getValue().miss());
        round.roundTripMicros()
                .forEach((id, micros) ->
                        links.computeIfAbsent(id, any -> new LinkSamples()).add(micros));
    }

    private LinkLatency unloaded(LinkLatency before, LinkLatency now) {
        LinkLatency.Builder link = now.toBuilder();
        if (quietRounds < WINDOW) {
            link.setRoundTripMicros(Math.min(before.getRoundTripMicros(), now.getRoundTripMicros()));
        }
        if (quietRounds < LinkSamples.MAX_SAMPLES) {
            link.setLatePercent(Math.min(before.getLatePercent(), now.getLatePercent()));
        }
        return link.build();
    }

    /** Returns what this member has measured about itself, for its next report. */
    LatencyReport.Builder ownFigures() {
        return LatencyReport.newBuilder().putAllLinks(ownLinks()).setLagMicros(lag.micros());
    }

    private Map<Long, LinkLatency> ownLinks() {
        Map<Long, LinkLatency> known = new HashMap<>();
        links.forEach((id, samples) -> samples.latency()
                .ifPresent(link -> known.put(
                        id, link.toBuilder().addAllProbeMicros(probes.to(id)).build())));
        return known;
    }

    /** Returns the newest reports by member id, each with the medians of that member's sync times and CPU waits. */
    Map<Long, LatencyReport> typical() {
        Map<Long, LatencyReport> members = new TreeMap<>();
        newest.forEach((id, report) -> {
            long[] syncs = sortedSyncs(id);
            LatencyReport.Builder member =
                    report.toBuilder().clearSyncMicros().setCpuWaitPercent(medianCpuWait(id, WINDOW));
            if (syncs.length >= MIN_SAMPLES) {
                member.setSyncMicros(syncs[(syncs.length - 1) / 2]);
            }
            members.put(id, member.build());
        });
        return members;
    }

    /**
     * Returns this member's best measurements: the second fastest sync time in a full window of samples, and the
     * round-trip times without the delay that its own traffic causes.
     */
    LatencyReport ownBest() {
        long[] syncs = sortedSyncs(self);
        return LatencyReport.newBuilder()
                .setSyncMicros(syncs.length == WINDOW ? syncs[1] : 0)
                .putAllLinks(unloadedLinks)
                .build();
    }

    List<SlowPart> slowParts() {
        return SlowPart.among(typical(), id -> medianCpuWait(id, LASTING_ROUNDS) >= CpuPressure.SHORT_PERCENT);
    }

    private int medianCpuWait(long member, int rounds) {
        return lastRounds.stream()
                .limit(rounds)
                .map(round -> reportOf(member, round.reports()).getCpuWaitPercent())
                .sorted(Comparator.reverseOrder())
                .skip(rounds / 2)
                .findFirst()
                .orElse(0);
    }

    private long[] sortedSyncs(long member) {
        return syncRounds.stream()
                .map(round -> reportOf(member, round.reports()))
                .filter(LatencyReport::hasSyncMicros)
                .mapToLong(LatencyReport::getSyncMicros)
                .sorted()
                .toArray();
    }

    static LatencyReport reportOf(long member, Map<Long, LatencyReport> reports) {
        return reports.getOrDefault(member, LatencyReport.getDefaultInstance());
    }
}
