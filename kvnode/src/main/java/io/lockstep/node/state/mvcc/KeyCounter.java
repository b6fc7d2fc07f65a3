package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import java.util.List;
import java.util.OptionalLong;

/**
 * Counts the keys of a range at any revision. Each page of a list needs such a count, at the revision of the first page.
 *
 * <p>The count at an older revision is the newest count, less what the range has gained since. Only the parts of the
 * range that have gained or lost keys matter for that. There are two ways to learn the gain: from all later history, or
 * by reading those parts at the older revision. This class takes the shorter one, so writes to other keys cost little.
 */
record KeyCounter(VersionedKeyReader versions, Newest newest, Runnable stillAllowed) {
    private static final int ROWS_PER_CHECK = 1024;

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
        if (revision == versions.revisions().stored()) {
            return now;
        }
        List<KeyRange> changed = newest.changedAfter(revision, range);
        if (changed.isEmpty()) {
            return now;
        }
        long changedNow = changed.stream().mapToLong(newest::count).sum();
        return now
                - gainInHistory(range, revision, changedNow)
                        .orElseGet(() -> changedNow
                                - changed.stream()
                                        .mapToLong(part -> walk(part, revision))
                                        .sum());
    }

    /** Returns by how many keys the range has grown after a revision, unless history has too many later rows. */
    private OptionalLong gainInHistory(KeyRange range, long revision, long maxRows) {
        if (versions.revisions().stored() - revision > maxRows) {
            return OptionalLong.empty();
        }
        long gain = 0;
        try (Cursor rows = versions.reader().cursor(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(revision + 1), null)) {
            for (long seen = 1; rows.valid(); rows.next(), seen++) {
                if (seen > maxRows) {
                    return OptionalLong.empty();
                }
                HistoryRow row = HistoryRow.decode(rows.key(), rows.valueHead(HistoryRow.HEAD_BYTES));
                if (row.added() != 0 && range.contains(row.userKey())) {
                    gain += row.added();
                }
                if (seen % ROWS_PER_CHECK == 0) {
                    stillAllowed.run();
                }
            }
        }
        return OptionalLong.of(gain);
    }

    private long walk(KeyRange range, long revision) {
        long count = 0;
        try (KeyValueScan scan = versions.scan(range, revision, stillAllowed)) {
            while (scan.advance()) {
                count++;
            }
        }
        return count;
    }
}
