package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Makes a follower with a small heap refuse new entries while too many earlier entries are waiting in memory for the
 * apply thread. The leader resends the refused entries later. Event loops call this class, which reads JRaft's counters
 * without taking JRaft's lock.
 *
 * <p>JRaft has its own limit on the entries in memory, but lowering that limit could block the whole cluster. A new
 * leader commits nothing until a majority has stored its whole log. A follower must therefore accept all uncommitted
 * entries of a leader that has more memory. For this reason, the limit of this class applies only while the follower
 * can reduce its backlog without any help from the leader.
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
