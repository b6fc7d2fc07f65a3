package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LinkLatency;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongBiFunction;

/**
 * Estimates how long a commit takes under the current leader, and how long it would take under another voter.
 *
 * <p>The cost of a link consists of its round trip, its retransmissions and its bandwidth. If there are several
 * measurements, the estimate uses the best one for the current leader, and the worst one for a possible successor.
 *
 * <p>For example, take three voters whose syncs all take 2 ms, on links without losses or bandwidth limits. If the
 * leader's round trips to its followers are 10 ms and 150 ms, a commit needs only the nearer follower, and takes 10 + 2
 * = 12 ms.
 *
 * @param members the members' latency reports, by member id
 * @param own the current leader's best measurements
 */
record CommitEstimate(Map<Long, LatencyReport> members, LatencyReport own, int voters) {
    /**
     * The delay that packet loss adds to a write. TCP retransmits a lost packet after about 250 ms, and a write through
     * a follower takes two round trips to the leader.
     */
    private static final long RETRANSMISSION_MICROS = 500_000;

    /**
     * Estimates the commit time under the current leader; empty if the leader can't reach a majority. The loss rate of
     * a link is capped at twice the rate that the member at its other end observes.
     */
    OptionalLong ofLeader(long self) {
        return commitMicros(
                own,
                (to, link) -> lossMicros(Math.min(link.getLatePercent(), 2 * latePercent(to, self)))
                        + BandwidthProbes.quickest(link).orElse(0));
    }

    /**
     * Estimates the commit time if the given member were the leader; empty if that member can't reach a majority. If
     * the member has not probed the bandwidth of a link, the link is assumed to be no better than the current leader's
     * links.
     */
    OptionalLong ofSuccessor(long id) {
        long unprobedMicros = own.getLinksMap().values().stream()
                .flatMapToLong(link -> BandwidthProbes.quickest(link).stream())
                .max()
                .orElse(0);
        return commitMicros(
                LatencySamples.reportOf(id, members),
                (to, link) -> lossMicros(Math.max(link.getLatePercent(), latePercent(to, id)))
                        + BandwidthProbes.slowest(link).orElse(unprobedMicros));
    }

    /** Whether the disks and the round trips alone make the leader much slower than this member. */
    boolean isMuchSlowerOnGoodLinks(LatencyReport successor) {
        long ownMicros = commitMicros(own, (to, link) -> 0).orElse(0);
        return SlowPart.isMuchSlower(
                ownMicros, commitMicros(successor, (to, link) -> 0).orElse(ownMicros));
    }

    /**
     * The leader syncs its own log in parallel with its followers, so a commit takes the longer of two times: the
     * leader's sync, and the acknowledgement by the fastest majority.
     */
    private OptionalLong commitMicros(LatencyReport leader, ToLongBiFunction<Long, LinkLatency> extraMicros) {
        return leader.getLinksMap().entrySet().stream()
                .filter(link -> members.containsKey(link.getKey()))
                .mapToLong(link -> link.getValue().getRoundTripMicros()
                        + extraMicros.applyAsLong(link.getKey(), link.getValue())
                        + LatencySamples.reportOf(link.getKey(), members).getSyncMicros())
                .sorted()
                .skip(Math.max(0, voters / 2 - 1))
                .map(acknowledged -> Math.max(acknowledged, leader.getSyncMicros()))
                .findFirst();
    }

    private int latePercent(long from, long to) {
        return LatencySamples.reportOf(from, members)
                .getLinksOrDefault(to, LinkLatency.getDefaultInstance())
                .getLatePercent();
    }

    private static long lossMicros(int latePercent) {
        return latePercent * RETRANSMISSION_MICROS / 100;
    }
}
