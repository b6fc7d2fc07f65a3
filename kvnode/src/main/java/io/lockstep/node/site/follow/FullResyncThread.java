package io.lockstep.node.site.follow;

import io.lockstep.node.base.loops.DaemonThreads;
import org.jspecify.annotations.Nullable;

/** Runs a {@link FullResync} on the thread {@code lockstep-site-copy}. */
final class FullResyncThread implements ReplicationAttempt {
    private final FullResync resync;
    private final Thread thread = DaemonThreads.newThread(this::run, "lockstep-site-copy");

    /**
     * Written by the resync thread before it ends, then read by {@code lockstep-site}. The initial text remains if the
     * thread dies of an {@link Error}.
     */
    private volatile @Nullable FollowException failure =
            new FollowException("the copy has failed: see this member's log");

    FullResyncThread(ReplicationContext context) {
        this.resync = new FullResync(context);
        thread.start();
    }

    private void run() {
        try {
            resync.run();
            failure = null;
        } catch (RuntimeException failed) {
            failure = FollowException.of(failed);
        } catch (InterruptedException stopped) {
            failure = new FollowException("the copy was stopped");
        }
    }

    @Override
    public void onTick(long nowNanos) {}

    @Override
    public void stop() {
        thread.interrupt();
    }

    /** Waits until the resync thread has ended, and so has stopped reading this node's state. */
    void join() {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isOver() {
        return !thread.isAlive();
    }

    /**
     * Returns the watch for changes after the copied revision, or null until the copy is complete. The caller closes
     * it.
     */
    @Nullable
    ResyncWatchBuffer watch() {
        return failure == null ? resync.watch() : null;
    }

    /** Returns why the copy failed, or null if it succeeded. Valid only after the thread has ended. */
    @Nullable
    FollowException failure() {
        return failure;
    }
}
