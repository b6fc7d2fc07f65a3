package io.lockstep.node.state.mvcc;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;

/**
 * The range of revisions that a store can serve.
 *
 * @param current the newest revision; 1 in a new store
 * @param compact the revision below which reads are rejected; -1 before the first compaction, as in etcd
 * @param copying whether the database also holds part of a {@link StandbyCopyStaging}
 */
public record RevisionBounds(long current, long compact, boolean copying) {
    public static final RevisionBounds NEW_STORE = new RevisionBounds(1, -1);

    public RevisionBounds(long current, long compact) {
        this(current, compact, false);
    }

    /** Returns the newest revision in the database, even if it is hidden. Reading any other revision needs history. */
    long stored() {
        return copying ? current + 1 : current;
    }

    PastRevision past(long revision) {
        return new PastRevision(revision, copying);
    }

    /** Returns the revision that a request reads; 0 or less means the newest. Rejects a future or compacted one. */
    long resolve(long requested) {
        if (requested > current) {
            throw new KvException.Rejected(KvError.FUTURE_REVISION);
        }
        long revision = requested <= 0 ? current : requested;
        if (revision < compact) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        return revision;
    }
}
