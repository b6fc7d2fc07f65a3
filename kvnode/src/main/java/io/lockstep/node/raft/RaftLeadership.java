package io.lockstep.node.raft;

/**
 * The leader and its term, both captured at the same moment.
 *
 * @param leaderId the leader's member id, or 0 if no leader is known
 * @param term the leader's term. While no leader is known, this is the term of the last known leader
 * @param self whether this member is the leader
 */
public record RaftLeadership(long leaderId, long term, boolean self) {
    public static final RaftLeadership NONE = new RaftLeadership(0, 0, false);

    public boolean isKnown() {
        return leaderId != 0;
    }

    public RaftLeadership lost() {
        return new RaftLeadership(0, term, false);
    }
}
