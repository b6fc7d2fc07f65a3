package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import java.util.Arrays;

/**
 * Estimates the space that a compaction of all history would free. Replaced {@link LargeValues} are stored among the
 * current ones, so their share is sampled, and may be off by a tenth. The caller keeps the database open.
 */
public final class HistorySizeEstimator {
    private static final int SAMPLES = 101;

    private final Database database;

    public HistorySizeEstimator(Database database) {
        this.database = database;
    }

    public long estimate(long compactRevision, long revision) {
        if (compactRevision >= revision) {
            return 0;
        }
        long kept = bytes(ColumnFamily.HISTORY, compactRevision + 1, revision + 1);
        double keptShare = kept / (double) Math.max(1, kept + bytes(ColumnFamily.HISTORY, 0, compactRevision + 1));
        double changes = keptShare * (database.bytes(ColumnFamily.HISTORY) + database.bytes(ColumnFamily.LANDMARKS));
        double values = database.has(ColumnFamily.VALUES)
                ? replacedShare(revision + 1) * database.bytes(ColumnFamily.VALUES)
                : 0;
        return (long) (changes + values);
    }

    /** Divides the large values into intervals of about equal size, and samples the first value of each. */
    private double replacedShare(long end) {
        long intervalBytes = Math.max(1, bytes(ColumnFamily.VALUES, 0, end) / SAMPLES);
        long all = 0;
        long replaced = 0;
        long from = 0;
        for (int sample = 1; sample <= SAMPLES && from < end; sample++) {
            long to = sample == SAMPLES ? end : endOfInterval(from, end, intervalBytes);
            long bytes = bytes(ColumnFamily.VALUES, from, to);
            all += bytes;
            replaced += isFirstReplaced(from, to) ? bytes : 0;
            from = to;
        }
        return replaced / (double) Math.max(1, all);
    }

    private long endOfInterval(long from, long end, long intervalBytes) {
        long tooShort = from;
        long enough = end;
        while (enough - tooShort > 1) {
            long middle = (tooShort + enough) >>> 1;
            if (bytes(ColumnFamily.VALUES, from, middle) < intervalBytes) {
                tooShort = middle;
            } else {
                enough = middle;
            }
        }
        return enough;
    }

    private boolean isFirstReplaced(long from, long to) {
        try (Cursor values =
                database.longScan(ColumnFamily.VALUES, HistoryRow.firstKeyOf(from), HistoryRow.firstKeyOf(to))) {
            if (!values.valid()) {
                return false;
            }
            byte[] current = database.get(
                    ColumnFamily.CURRENT, StoredKeyValue.of(values.value()).key());
            return current == null
                    || !LargeValues.isStub(current)
                    || !Arrays.equals(LargeValues.addressIn(current), values.key());
        }
    }

    /** The keys of both families start with a revision. */
    private long bytes(ColumnFamily family, long fromRevision, long toRevision) {
        return database.approximateBytes(
                family, HistoryRow.firstKeyOf(fromRevision), HistoryRow.firstKeyOf(toRevision));
    }
}
