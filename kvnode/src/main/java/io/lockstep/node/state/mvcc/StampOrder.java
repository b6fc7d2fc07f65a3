package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Family;
import io.lockstep.node.state.storage.Reader;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Lists the clock regressions in one database's history: the revisions whose stamp is earlier than the previous one.
 * Between two regressions the stamps are sorted, so a time can be found by binary search.
 *
 * <p>The list is not stored. The apply thread adds the regressions of new revisions, and the first searches scan the
 * revisions that the database had when it was opened. They share one scan, which each search resumes where the last one
 * stopped.
 */
public final class StampOrder {
    static final int MAX_FALLS = 4096;

    private static final int STEP_REVISIONS = 1024;

    /** @param unlistedTo up to this revision there are further regressions, for which the list had no space */
    record Falls(NavigableSet<Long> revisions, long unlistedTo) {}

    private final long openedAt;

    /** Written by the apply thread, and read by the clock thread. */
    private volatile long newestMillis;

    /** Guarded by this, like the next two fields: the apply thread and the read pool share them. */
    private final NavigableSet<Long> falls = new TreeSet<>();

    private long unlistedTo;
    private long scannedTo;

    StampOrder(Reader reader, long revision) {
        this.openedAt = revision;
        this.newestMillis = millisOf(reader, revision);
    }

    /** Returns the stamp of a revision; 0 if it has none. */
    static long millisOf(Reader reader, long revision) {
        try (Cursor rows = rows(reader, revision, revision)) {
            return rows.valid() ? millisIn(rows) : 0;
        }
    }

    long newestMillis() {
        return newestMillis;
    }

    /** Records the stamp of a new revision. Apply thread only. */
    void note(long revision, long millis) {
        if (millis != newestMillis) {
            if (millis < newestMillis) {
                add(revision);
            }
            newestMillis = millis;
        }
    }

    /**
     * Returns the clock regressions in a view's history.
     *
     * @param mayContinue runs between the steps of the scan; it throws to abort the scan
     */
    Falls falls(Reader reader, Revisions revisions, Runnable mayContinue) {
        long end = Math.min(openedAt, revisions.current());
        for (long from = scannedTo(revisions.compact()); from < end; ) {
            long to = Math.min(end, from + STEP_REVISIONS);
            scan(reader, from, to);
            from = scannedTo(to);
            if (from < end) {
                mayContinue.run();
            }
        }
        synchronized (this) {
            return new Falls(new TreeSet<>(falls), unlistedTo);
        }
    }

    private void scan(Reader reader, long first, long last) {
        long previous = 0;
        try (Cursor rows = rows(reader, first, last)) {
            while (rows.valid()) {
                long revision = Change.revisionIn(rows.key());
                long millis = millisIn(rows);
                if (millis < previous) {
                    add(revision);
                }
                previous = millis;
                rows.next();
                if (rows.valid() && Change.revisionIn(rows.key()) == revision) {
                    rows.seek(Change.firstKeyOf(revision + 1));
                }
            }
        }
    }

    private synchronized long scannedTo(long revision) {
        scannedTo = Math.max(scannedTo, revision);
        return scannedTo;
    }

    private synchronized void add(long revision) {
        falls.add(revision);
        if (falls.size() > MAX_FALLS) {
            unlistedTo = Math.max(unlistedTo, falls.first());
            falls.pollFirst();
        }
    }

    private static Cursor rows(Reader reader, long first, long last) {
        return reader.cursor(Family.HISTORY, Change.firstKeyOf(first), Change.firstKeyOf(last + 1));
    }

    private static long millisIn(Cursor row) {
        return Change.stampIn(row.valueHead(Change.HEAD_BYTES)).millis();
    }
}
