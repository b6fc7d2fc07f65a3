package io.lockstep.node.serve.expiry;

import io.lockstep.node.serve.propose.ReplicatedLog.Leadership;

/**
 * What this member sees of the replicated log at one moment.
 *
 * @param heardNanos when a leader last sent something to this member
 * @param hasUnappliedEntries whether entries are being written here, or wait to be committed or applied
 */
public record LogProgress(Leadership leadership, long heardNanos, long appliedIndex, boolean hasUnappliedEntries) {
    /** No lease can be renewed. */
    public static final LogProgress NONE = new LogProgress(Leadership.NONE, 0, 0, false);

    boolean hasLeader() {
        return leadership.leaderId() != 0;
    }
}
