package io.lockstep.node.state.mvcc;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The range of revisions that a store can serve.
 *
 * @param current the newest revision; 1 in a new store
 * @param compact the revision below which reads are rejected; -1 before the first compaction, as in etcd
 * @param copying whether the database also holds part of a {@link StandbyCopyStaging}
 * @param gaps the gaps above the compact revision, oldest first
 */
public record RevisionBounds(long current, long compact, boolean copying, List<Gap> gaps) {
    public static final RevisionBounds NEW_STORE = new RevisionBounds(1, -1);

    /** One more gap compacts the history before the oldest one. */
    static final int MAX_GAPS = 64;

    /**
     * The revisions that a restore has skipped, because the original cluster may have used them. Those between the two
     * ends count as compacted. The ends themselves can be read, and have the same keys.
     */
    public record Gap(long after, long to) {
        public boolean contains(long revision) {
            return after < revision && revision < to;
        }
    }

    /**
     * A revision that is read from history.
     *
     * @param copying whether the newest versions may belong to a standby's unfinished copy. Their revisions are then
     *     those of another site, and say nothing about this store's past
     */
    record PastRevision(long number, boolean copying) {
        /** Returns true if a key's newest version was already its version at this revision. */
        boolean has(byte @Nullable [] newest) {
            return newest != null && !copying && StoredKeyValue.of(newest).modRevision() <= number;
        }
    }

    public RevisionBounds {
        gaps = gaps.isEmpty()
                ? List.of()
                : gaps.stream().filter(gap -> gap.to() > compact).toList();
    }

    public RevisionBounds(long current, long compact) {
        this(current, compact, false, List.of());
    }

    /** Returns these bounds after a jump that keeps the history. */
    public RevisionBounds skipping(long revisions) {
        List<Gap> all = new ArrayList<>(gaps);
        all.add(new Gap(current, current + revisions));
        return new RevisionBounds(
                current + revisions, all.size() > MAX_GAPS ? all.get(0).to() : compact, copying, all);
    }

    /** Returns the first revision after this one that lies in no gap. */
    long next(long revision) {
        return gaps.stream()
                .filter(gap -> gap.contains(revision + 1))
                .mapToLong(Gap::to)
                .findAny()
                .orElse(revision + 1);
    }

    boolean isCompacted(long revision) {
        return revision < compact || (!gaps.isEmpty() && gaps.stream().anyMatch(gap -> gap.contains(revision)));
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
        if (isCompacted(revision)) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        return revision;
    }
}
