package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.transport.FrameCodec.Inbound;

/**
 * Handles the requests that peers send to JRaft. It is called on event loops, so it must not block for long and must
 * not throw.
 */
public abstract class RaftService implements AutoCloseable {
    RaftService() {}

    abstract void serve(InboundStream stream, Inbound frame);

    /** Whether this member leads. It waits for neither a lock nor the apply thread. */
    abstract boolean leads();

    /** Returns the id of the leader that this member has heard from in its current term, or 0 if there is none. */
    abstract long followedId();

    @Override
    public abstract void close();
}
