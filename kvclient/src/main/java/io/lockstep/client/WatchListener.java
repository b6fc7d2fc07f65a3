package io.lockstep.client;

import io.lockstep.api.WatchResponse;

/**
 * Receives the responses of a {@linkplain RawCalls#watch raw watch}, one at a time, on a thread that it may block. The
 * client requests the next response when the listener returns, so a slow one delays only its own watch.
 */
public interface WatchListener {
    /**
     * Receives the events of whole revisions, each once and in order. A response without events comes only if you asked
     * for progress: it says that all changes up to its header's revision were delivered.
     */
    void onAnswer(WatchResponse response);

    /**
     * The watch has ended, since its next revision was compacted. A new one may start at the response's compact revision.
     * If the history is gone because the cluster is a new or a restored one, the response's cancel reason says so.
     */
    void onCompacted(WatchResponse response);

    /** The watch has ended, since the server refuses it. */
    void onRefused(String reason);
}
