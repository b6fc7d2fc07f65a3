package io.lockstep.client;

import io.lockstep.client.internal.stream.WatchStream;

/**
 * A running watch. Its listener gets each change once and in order, also when the watch has to continue at another member. Only a
 * compaction, a refusal and {@link #close} end it. Thread safe.
 */
public final class Watch implements AutoCloseable {
    private final WatchStream stream;

    Watch(WatchStream stream) {
        this.stream = stream;
    }

    /**
     * Asks how far the watch is, without blocking. If it is up to date, the listener gets an answer without events. Otherwise,
     * and before the server has created the watch, nothing comes: ask again.
     */
    public void askProgress() {
        stream.askProgress();
    }

    /** Ends the notifications. One that runs at present continues. */
    @Override
    public void close() {
        stream.close();
    }
}
