package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LatencyReport;
import java.util.Map;

/**
 * The outcome of asking each voter once for its latencies.
 *
 * @param reports by member id, including this member's own. A member of an older release has an empty report
 * @param roundTripMicros by member id, for those that answered
 * @param logBytes how much this member has written to its log during the round
 * @param transferNanos for how long a large request of this member has been arriving at a peer
 */
record LatencyRound(
        long nowNanos,
        Map<Long, LatencyReport> reports,
        Map<Long, Long> roundTripMicros,
        long logBytes,
        long transferNanos) {}
