package io.lockstep.node.site.role;

import java.util.concurrent.TimeUnit;

/**
 * Decides from repeated polls whether an etcd's revision has stayed the same for long enough. The caller passes in the
 * time.
 */
final class QuiescenceTimer {
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The revision seen last. All callers share it, so that a repeated request continues the wait of an earlier one.
     * Guarded by this.
     */
    private long revision;

    private long answeredNanos;

    /**
     * Whether the etcd's revision has stayed the same for long enough. The time is measured from the first response with
     * this revision to the start of the latest poll that returned it.
     */
    synchronized boolean isQuiescent(long newest, long askedNanos, long nowNanos) {
        if (newest != revision) {
            revision = newest;
            answeredNanos = nowNanos;
        }
        return askedNanos - answeredNanos >= QUIET_NANOS;
    }

    synchronized long millis(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - answeredNanos);
    }
}
