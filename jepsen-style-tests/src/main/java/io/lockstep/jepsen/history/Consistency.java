package io.lockstep.jepsen.history;

/** The consistency that a read asks for. */
public enum Consistency {
    LINEARIZABLE,
    /** Any past state, as etcd's serializable reads give it. */
    STALE,
    /** A state that is at most {@link #BOUND_MILLIS} old, or a linearizable read. */
    BOUNDED,
    /** The member's own state if that is at most {@link #BOUND_MILLIS} old; otherwise the read fails. */
    BOUNDED_HERE,
    /** A state that includes everything that the client's session has seen. */
    SESSION;

    public static final long BOUND_MILLIS = 300;

    /** Returns whether the read asks for a bound on staleness. */
    public boolean isBounded() {
        return this == BOUNDED || this == BOUNDED_HERE;
    }
}
