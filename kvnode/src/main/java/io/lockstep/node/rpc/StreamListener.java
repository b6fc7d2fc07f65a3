package io.lockstep.node.rpc;

import java.util.concurrent.CompletableFuture;

/**
 * Handles the events of a stream. They arrive one at a time on the stream's event loop, so no method may block. If a
 * method throws, the stream ends with that error.
 */
public interface StreamListener<Q> {
    /** Handles a request. Returns a future that completes when the request is done, or {@link StreamRpc#DONE}. */
    CompletableFuture<?> onRequest(Q request);

    /** Called when the client has sent its last request. The stream stays open until one side ends it. */
    default void onHalfClose() {}

    /** Called when {@link StreamCall#isReady} becomes true again. Spurious calls are possible. */
    default void onReady() {}

    /** Called once, as the last event, whichever side ended the stream. */
    void onEnd();
}
