package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import java.util.List;

/**
 * Counts the keys of a range at any revision. Each page of a list needs such a count, at the revision of the first page.
 *
 * <p>The count at an older revision is the newest count, less what the range has gained since. Only the parts of the
 * range that have gained or lost keys matter for that. There are two ways to learn the gain: from all later history, or
 * by reading those parts at the older revision. This class takes the shorter one, so writes to other keys cost little.
 */
record KeyCounter(VersionedKeyReader versions, Newest newest, Runnable stillAllowed) {
    private static final int ROWS_PER_CHECK = 1024;

    /** So many rows of history may be read for each lookup of a deleted key, which costs about as much. */
    private static final int ROWS_PER_LOOKUP = 16;

    /** What is known about the keys of the newest revision in the database. */
    interface Newest {
        long count(KeyRange range);

        /** Returns the parts of the range that may have gained or lost keys after the revision. */
        default List<KeyRange> changedAfter(long revision, KeyRange range) {
            return List.of(range);
        }
    }

    long count(KeyRange range, long revision) {
        long now = newest.count(range);
        return revision == versions.revisions().stored() ? now : now - gainSince(revision, range);
    }

    private long gainSince(long revision, KeyRange range) {
        List<KeyRange> changed = newest.changedAfter(revision, range);
        if (changed.isEmpty()) {
            return 0;
        }
        long keysNow = changed.stream().mapToLong(newest::count).sum();
        try (Cursor rows = versions.reader().cursor(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(revision + 1), null)) {
            long gain = read(rows, keysNow, range);
            long keysThen = 0;
            for (int part = 0; part < changed.size() && rows.valid(); part++) {
                try (KeyValueScan scan = versions.scan(changed.get(part), revision, stillAllowed)) {
                    while (rows.valid() && scan.advance()) {
                        // Each key beyond today's number was deleted, and has cost a lookup. History may win after all.
                        gain += ++keysThen > keysNow ? read(rows, ROWS_PER_LOOKUP, range) : 0;
                    }
                }
            }
            return rows.valid() ? keysNow - keysThen : gain;
        }
    }

    /** Reads at most so many rows of history, and returns by how many keys they have grown the range. */
    private long read(Cursor rows, long maxRows, KeyRange range) {
        long gain = 0;
        byte[] head = new byte[HistoryRow.NUMBERS_BYTES];
        for (long seen = 1; seen <= maxRows && rows.valid(); rows.next(), seen++) {
            rows.copyValue(head);
            int added = HistoryRow.addedIn(head);
            if (added != 0 && range.contains(HistoryRow.userKeyIn(rows.key()))) {
                gain += added;
            }
            if (seen % ROWS_PER_CHECK == 0) {
                stillAllowed.run();
            }
        }
        return gain;
    }
}
