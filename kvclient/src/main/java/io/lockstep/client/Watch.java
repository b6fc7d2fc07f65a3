package io.lockstep.client;

import io.lockstep.client.internal.stream.ResumableWatch;

/**
 * A running watch. Its listener gets each change once and in order, even when the watch has to continue at another
 * member. Only a compaction of changes that it has missed, a refusal and {@link #close} end it. Thread safe.
 */
public final class Watch implements AutoCloseable {
    private final ResumableWatch watch;

    Watch(ResumableWatch watch) {
        this.watch = watch;
    }

    /**
     * Returns whether the watch has started, and so sees every write that begins from now on. A blocking call returns a
     * started watch, unless the cluster did not answer within the client's timeout, the thread was interrupted, or the
     * call was made on the client's event loop. In those cases the watch keeps trying, and misses the writes before its
     * start. If the server refuses the watch, it never starts.
     */
    public boolean isStarted() {
        return watch.isStarted();
    }

    /**
     * Asks up to which revision the watch has delivered all changes, without blocking. If it is up to date, the
     * listener gets an answer without events. Otherwise, and while the watch is not connected, there is no answer: ask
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
