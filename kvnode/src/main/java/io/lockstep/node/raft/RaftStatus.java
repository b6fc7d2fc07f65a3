package io.lockstep.node.raft;

import com.alipay.sofa.jraft.core.State;

/**
 * This member's role, term and log positions. The fields are read one after the other, so they may reflect slightly
 * different moments.
 *
 * @param leaderId the leader's member id, or 0 if no leader is known
 * @param lastLogIndex the index of the last entry in this member's log
 * @param committedIndex the index of the last entry that this member knows to be committed
 * @param appliedIndex the index of the last entry that this member has applied, counting configuration entries too
 */
public record RaftStatus(
        Role role, long term, long leaderId, long lastLogIndex, long committedIndex, long appliedIndex) {
    /** A member's role. It is BOOTSTRAPPING while it waits for other founders, STOPPED once closed or failed. */
    public enum Role {
        BOOTSTRAPPING,
        FOLLOWER,
        CANDIDATE,
        LEADER,
        STOPPED;

        public static Role of(State state) {
            return switch (state) {
                case STATE_LEADER, STATE_TRANSFERRING -> LEADER;
                case STATE_CANDIDATE -> CANDIDATE;
                case STATE_FOLLOWER -> FOLLOWER;
                case STATE_ERROR, STATE_UNINITIALIZED, STATE_SHUTTING, STATE_SHUTDOWN, STATE_END -> STOPPED;
            };
        }
    }
}
