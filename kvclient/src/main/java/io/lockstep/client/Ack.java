package io.lockstep.client;

/** How many members must have a write before it is acknowledged. */
public enum Ack {
    /**
     * The leader has accepted the write. This is fast, but the write may be lost if the leader dies. The response has
     * no result, so this level works neither for transactions nor with a request for the previous value.
     */
    ACCEPTED(io.lockstep.api.Ack.ACK_ACCEPTED),
    /** The write is committed, so it is never lost, and the member that received it has applied it. The default. */
    QUORUM(io.lockstep.api.Ack.ACK_QUORUM),
    /**
     * Every member has applied the write, so a stale read sees it at any member. If some members have not confirmed
     * this by the deadline, the write is committed nonetheless, and the call throws an {@link UnconfirmedWrite}.
     */
    ALL(io.lockstep.api.Ack.ACK_ALL),
    /**
     * Every site that shares the key has merged the write. If some sites have not confirmed this by the deadline,
     * the write is committed nonetheless, and the call throws an {@link UnconfirmedWrite}.
     */
    SITES(io.lockstep.api.Ack.ACK_SITES);

    private final io.lockstep.api.Ack wire;

    Ack(io.lockstep.api.Ack wire) {
        this.wire = wire;
    }

    io.lockstep.api.Ack wire() {
        return wire;
    }
}
