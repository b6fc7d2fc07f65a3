package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Makes a follower with a small heap refuse entries while too many wait in memory for the apply thread. The leader
 * sends them again. Event loops call it, and read JRaft's counters without its lock.
 *
 * <p>Lowering JRaft's own limit instead could stop the cluster. A new leader commits nothing until a majority has its
 * whole log, so a follower must accept a larger member's uncommitted entries. This limit therefore applies only while
 * the backlog can shrink without the leader.
 *
 * @param isApplying whether some committed entries are not applied yet
 */
public record FollowerBacklogLimit(long maxBytes, LongSupplier logBytes, BooleanSupplier isApplying) {
    public static FollowerBacklogLimit of(NodeImpl started, long maxBytes) {
        JRaftInternals internals = JRaftInternals.get();
        SegmentList<?> entries = internals.logsInMemory(started);
        BallotBox commits = internals.ballotBox(started);
        FSMCaller applier = internals.fsmCaller(started);
        return new FollowerBacklogLimit(
                maxBytes,
                entries::estimatedBytes,
                () -> applier.getLastAppliedIndex() < commits.getLastCommittedIndex());
    }

    /** @param queuedBytes the entries that have arrived, and have not reached the log yet */
    public boolean isReached(long queuedBytes) {
        return queuedBytes + logBytes.getAsLong() > maxBytes && (queuedBytes > 0 || isApplying.getAsBoolean());
    }
}
