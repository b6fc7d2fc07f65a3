package io.lockstep.node.raft;

/**
 * The leader and its term, captured at the same moment.
 *
 * @param leaderId the leader's member id, 0 when none is known
 * @param term the leader's term; while no leader is known, the last leader's term
 * @param self whether this member leads
 */
public record RaftLeadership(long leaderId, long term, boolean self) {
    public boolean isKnown() {
        return leaderId != 0;
    }

    public RaftLeadership lost() {
        return new RaftLeadership(0, term, false);
    }
}
