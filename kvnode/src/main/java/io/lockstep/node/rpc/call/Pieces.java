package io.lockstep.node.rpc.call;

import io.netty.util.concurrent.Future;

/** Responses in the form of their protocol, which the {@link ResponseWriter} sends a piece at a time. Event loop only. */
public interface Pieces {
    boolean hasMore();

    /** Returns how large the next piece should be at most; 0 if the next step needs no buffer. */
    int wantedBytes();

    /** Takes one step. It completes once its piece has left the node, or once the next piece is prepared. */
    Future<?> write(int maxBytes);
}
