package io.lockstep.node.serve.expiry;

import io.lockstep.node.raft.RaftLeadership;

/**
 * The state of the replicated log, as this member sees it at one moment.
 *
 * @param heardNanos the time at which this member last received a message from a leader
 * @param hasUnappliedEntries whether this member has entries that are still being written, or that are waiting to be
 *     committed or applied
 */
public record LogProgress(RaftLeadership leadership, long heardNanos, long appliedIndex, boolean hasUnappliedEntries) {
    /** No lease can be renewed. */
    public static final LogProgress NONE = new LogProgress(RaftLeadership.NONE, 0, 0, false);

    boolean hasLeader() {
        return leadership.leaderId() != 0;
    }
}
