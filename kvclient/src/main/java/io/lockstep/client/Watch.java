package io.lockstep.client;

import io.lockstep.client.internal.stream.ResumableWatch;

/**
 * A running watch. Its listener gets each change once and in order, even when the watch has to continue at another
 * member. It ends if changes that it needs are compacted, if the cluster has lost changes that it has seen, or if the
 * server refuses it. Thread safe.
 */
public final class Watch implements AutoCloseable {
    private final ResumableWatch watch;

    Watch(ResumableWatch watch) {
        this.watch = watch;
    }

    /**
     * Asks up to which revision the watch has delivered all changes, without blocking. If it is up to date, the
     * listener gets a response without events. Otherwise, and while the watch is not connected, there is no response: ask
     * again.
     */
    public void askProgress() {
        watch.askProgress();
    }

    /** Stops the watch, without blocking. A notification that is already running is not interrupted. */
    @Override
    public void close() {
        watch.close();
    }
}
