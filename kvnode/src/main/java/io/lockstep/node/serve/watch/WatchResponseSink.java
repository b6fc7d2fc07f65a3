package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;

/** Receives the responses of one stream. The watch thread calls it, so it must not block. */
public interface WatchResponseSink {
    /**
     * Returns whether events may be sent now. After false, the sink calls {@link WatchStream#onReady} once they may.
     */
    boolean isReady();

    /** Sends a response with the given revision in its header. */
    void send(WatchResponse.Builder answer, long revision);

    /** Ends the stream with an error. */
    void fail(Throwable failure);
}
