package io.lockstep.client;

/** Whether a client can use its cluster. The constants are ordered from the best state to the worst. */
public enum ConnectionState {
    /** A member answers, and its cluster has a leader. This says nothing about the user's password or permissions. */
    CONNECTED,
    /**
     * Members answer, but none of them can reach a leader or the leading site. Writes and linearizable reads fail, and
     * leases can't be renewed. Stale reads still work.
     */
    NO_LEADER,
    /** No member answers in time. All calls fail; a {@link Replica} can still be read. */
    DISCONNECTED
}
