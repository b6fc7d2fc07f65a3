package io.lockstep.node.site.follow;

/**
 * Estimates whether an etcd can send the revisions that this site lacks without stalling its own writers.
 *
 * <p><b>Problem.</b> For each thousand revisions that it sends to an unsynced watcher, etcd reads all later history,
 * and applies no write meanwhile. With a million changes, its writers time out.
 *
 * <p><b>Rule.</b> Only a short history is watched. Otherwise the keys are copied, which does not block etcd's writes.
 * An empty site always copies, because it can't estimate the size of the history.
 *
 * @param from this site's newest revision
 * @param to the etcd's newest revision
 * @param keysEach the average number of keys that this site's recent revisions changed; 0 if unknown
 */
record EtcdCatchUpEstimate(long from, long to, double keysEach) {
    /** An estimate of how many changes etcd can read without noticeably delaying its writers. */
    private static final long MAX_CHANGES = 20_000;

    /** etcd sends up to this many revisions in one batch, so it reads them only once. */
    private static final long SENT_AT_ONCE = 1_000;

    /** The revision of a store that was never written to. */
    private static final long EMPTY = 1;

    long revisions() {
        return to - from;
    }

    /** Whether etcd can send the missing history without stalling its writers. */
    boolean isShort() {
        if (from <= EMPTY) {
            return revisions() <= 0;
        }
        return revisions() <= SENT_AT_ONCE || (keysEach > 0 && revisions() * keysEach <= MAX_CHANGES);
    }
}
