package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LatencyReport;
import java.util.Map;

/**
 * The result of one round, in which this member asks each voter once for its latency measurements.
 *
 * @param reports the reports by member id, including this member's own. The report of a member that runs an older
 *     release is empty
 * @param roundTripMicros the round-trip times by member id, for the members that responded
 * @param logBytes how many bytes this member has written to its log during the round
 * @param transferNanos how long the transfer of a large request from this member to a peer has been in progress
 */
record LatencyRound(
        long nowNanos,
        Map<Long, LatencyReport> reports,
        Map<Long, Long> roundTripMicros,
        long logBytes,
        long transferNanos) {}
