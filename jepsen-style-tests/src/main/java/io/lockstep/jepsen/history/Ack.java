package io.lockstep.jepsen.history;

/** The point at which a write is acknowledged. */
public enum Ack {
    /** The leader has accepted the write, which may still be lost. */
    ACCEPTED,
    QUORUM,
    /** Every member has applied the write, or the response names the members that have not. */
    ALL
}
