package io.lockstep.node.site.follow;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a member of the source may send nothing although there are newer revisions, before this site tries
 * another. A healthy member is silent too while it reads a huge revision, and a new watch makes it start over. So the
 * timeout doubles each time that it expires at the same revision. Only the site's thread uses an instance.
 */
final class WatchSilenceBackoff {
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(5);

    private long stuckRevision = -1;
    private long timeoutNanos;

    /** @param revision the last revision that has arrived */
    boolean expires(long revision, long silentNanos) {
        long allowedNanos = revision == stuckRevision ? timeoutNanos : FIRST_NANOS;
        if (silentNanos <= allowedNanos) {
            return false;
        }
        stuckRevision = revision;
        timeoutNanos = Math.min(MAX_NANOS, 2 * allowedNanos);
        return true;
    }
}
