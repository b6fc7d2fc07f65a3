package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LinkLatency;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Finds individual links that are slow. If the direct link between two members is much slower than the detour through a
 * third member, distance can't be the cause, so the link is reported as slow.
 */
record SlowRoutes(Map<Long, LatencyReport> members) {
    /**
     * Returns a slow link of the given member, if there is one. The two ends of a link measure it at different times.
     * To be cautious, this method uses the lower of their values for the direct link, and the higher values for a
     * detour.
     */
    Optional<SlowPart> from(long id) {
        for (long to : members.keySet()) {
            long direct = roundTrips(id, to).min().orElse(0);
            long detour = members.keySet().stream()
                    .mapToLong(via -> roundTrips(id, via).max().orElse(direct)
                            + roundTrips(via, to).max().orElse(direct))
                    .min()
                    .orElse(direct);
            if (SlowPart.isMuchSlower(direct, detour)) {
                return Optional.of(new SlowPart(
                        id, LatencySamples.reportOf(id, members).getName(), SlowPart.Kind.ROUTE, direct, detour));
            }
        }
        return Optional.empty();
    }

    /** Empty unless both ends report the link. */
    private LongStream roundTrips(long one, long other) {
        LinkLatency there = LatencySamples.reportOf(one, members).getLinksMap().get(other);
        LinkLatency back = LatencySamples.reportOf(other, members).getLinksMap().get(one);
        return there == null || back == null
                ? LongStream.empty()
                : LongStream.of(there.getRoundTripMicros(), back.getRoundTripMicros());
    }
}
