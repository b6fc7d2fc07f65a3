package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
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
public final class ClockRegressionIndex {
    static final int MAX_REGRESSIONS = 4096;

    private static final int STEP_REVISIONS = 1024;

    /** @param unlistedTo up to this revision there are further regressions, for which the list had no space */
    record Regressions(NavigableSet<Long> revisions, long unlistedTo) {}

    private final long openedAt;

    /** Written by the apply thread, and read by the clock thread. */
    private volatile long newestMillis;

    /** Guarded by this, like the next two fields: the apply thread and the read pool share them. */
    private final NavigableSet<Long> regressions = new TreeSet<>();

    private long unlistedTo;
    private long scannedTo;

    ClockRegressionIndex(RowReader reader, long revision) {
        this.openedAt = revision;
        this.newestMillis = millisOf(reader, revision);
    }

    /** Returns the stamp of a revision; 0 if it has none. */
    static long millisOf(RowReader reader, long revision) {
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
    Regressions regressions(RowReader reader, RevisionBounds revisions, Runnable mayContinue) {
        long end = Math.min(openedAt, revisions.current());
        for (long from = scannedTo(revisions.compact()); from < end; ) {
            long to = Math.min(end, revisions.next(from + STEP_REVISIONS - 1));
            scan(reader, from, to);
            from = scannedTo(to);
            if (from < end) {
                mayContinue.run();
            }
        }
        synchronized (this) {
            return new Regressions(new TreeSet<>(regressions), unlistedTo);
        }
    }

    private void scan(RowReader reader, long first, long last) {
        long previous = 0;
        try (Cursor rows = rows(reader, first, last)) {
            while (rows.valid()) {
                long revision = HistoryRow.revisionIn(rows.key());
                long millis = millisIn(rows);
                if (millis < previous) {
                    add(revision);
                }
                previous = millis;
                rows.next();
                if (rows.valid() && HistoryRow.revisionIn(rows.key()) == revision) {
                    rows.seek(HistoryRow.firstKeyOf(revision + 1));
                }
            }
        }
    }

    private synchronized long scannedTo(long revision) {
        scannedTo = Math.max(scannedTo, revision);
        return scannedTo;
    }

    private synchronized void add(long revision) {
        regressions.add(revision);
        if (regressions.size() > MAX_REGRESSIONS) {
            unlistedTo = Math.max(unlistedTo, regressions.first());
            regressions.pollFirst();
        }
    }

    private static Cursor rows(RowReader reader, long first, long last) {
        return reader.cursor(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(first), HistoryRow.firstKeyOf(last + 1));
    }

    private static long millisIn(Cursor row) {
        return HistoryRow.stampIn(row.valueHead(HistoryRow.HEAD_BYTES)).millis();
    }
}
