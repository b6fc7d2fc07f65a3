package io.lockstep.client;

import io.lockstep.api.WatchResponse;

/**
 * Receives the answers of a {@linkplain RawCalls#watch raw watch}, one at a time, on a thread that it may block. The
 * client requests the next answer when the listener returns, so a slow one delays only its own watch.
 */
public interface WatchListener {
    /**
     * Receives the events of whole revisions, each once and in order. An answer without events comes only if you asked
     * for progress: it says that all changes up to its header's revision were delivered.
     */
    void onAnswer(WatchResponse answer);

    /**
     * The watch has ended, since its next revision was compacted. A new one may start at the answer's compact revision.
     * If the history is gone because the cluster is a new or a restored one, the answer's cancel reason says so.
     */
    void onCompacted(WatchResponse answer);

    /** The watch has ended, since the server refuses it. */
    void onRefused(String reason);
}
