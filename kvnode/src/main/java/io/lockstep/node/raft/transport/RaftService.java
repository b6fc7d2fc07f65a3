package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.transport.FrameCodec.Inbound;

/** Answers peers' requests to JRaft. Called on event loops, so it must not block for long and must not throw. */
public abstract class RaftService implements AutoCloseable {
    RaftService() {}

    abstract void serve(InboundStream stream, Inbound frame);

    @Override
    public abstract void close();
}
