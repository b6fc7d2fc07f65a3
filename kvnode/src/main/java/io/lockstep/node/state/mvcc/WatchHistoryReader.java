package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ChangeHistory.ChangeFilter;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads history for watchers that start in the past or have fallen behind. */
final class WatchHistoryReader {
    /** Looking up one version by its key costs about as much as scanning this many rows of history. */
    private static final int ROWS_A_SEARCH = 16;

    /** The order in which changes happened. On disk, the rows of one revision are sorted by key instead. */
    private static final Comparator<Row> AS_IT_HAPPENED =
            Comparator.<Row>comparingLong(row -> row.change.revision()).thenComparingInt(row -> row.change.sub());

    /**
     * @param replaced the replaced version, or null if there was none, it is compacted, or it is not needed
     */
    private record Row(HistoryRow change, ChangeStamp stamp, byte @Nullable [] replaced) {
        long bytes() {
            return (long) KeyChange.OVERHEAD_BYTES
                    + Long.BYTES
                    + change.userKey().length
                    + HistoryRow.NUMBERS_BYTES
                    + (replaced == null ? 0 : change.replacedBytes())
                    + change.newBytes();
        }
    }

    private final RowReader reader;
    private final RevisionBounds revisions;

    WatchHistoryReader(RowReader reader, RevisionBounds revisions) {
        this.reader = reader;
        this.revisions = revisions;
    }

    /**
     * Reads one chunk of history.
     *
     * @param from the first revision to read, at least 1
     * @param filter called for each key; unwanted changes are skipped cheaply
     * @throws KvException.Rejected COMPACTED
     */
    ChangeChunk read(long from, ChangeChunk.Limit limit, ChangeFilter filter) {
        if (from < revisions.compact()) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        List<Row> found = new ArrayList<>();
        long last = from - 1;
        int foundBefore = 0;
        long bytesBefore = 0;
        long bytes = 0;
        int seen = 0;
        try (Cursor rows = reader.cursor(
                ColumnFamily.HISTORY, HistoryRow.firstKeyOf(from), HistoryRow.firstKeyOf(revisions.current() + 1))) {
            for (; rows.valid(); rows.next()) {
                byte[] rowKey = rows.key();
                if (HistoryRow.revisionIn(rowKey) > last) {
                    if (seen >= limit.changes() || bytes >= limit.bytes()) {
                        return new ChangeChunk(last, whole(found, rows));
                    }
                    last = HistoryRow.revisionIn(rowKey);
                    foundBefore = found.size();
                    bytesBefore = bytes;
                }
                seen++;
                ByteString key = UnsafeByteOperations.unsafeWrap(HistoryRow.userKeyIn(rowKey));
                for (ChangeFilter.Part part = filter.of(last, key); part != ChangeFilter.Part.NOTHING; ) {
                    // The replaced version is the new version of the key's previous change, which may be in this chunk.
                    Row row = read(rows, part == ChangeFilter.Part.WITH_PREVIOUS || last > from);
                    if (bytes + row.bytes() - bytesBefore <= limit.revisionBytes()) {
                        bytes += row.bytes();
                        found.add(row);
                        break;
                    }
                    if (last > from) {
                        // End the chunk before this revision, so that the revision can use the whole size limit of the
                        // next chunk.
                        found.subList(foundBefore, found.size()).clear();
                        rows.seek(HistoryRow.firstKeyOf(last));
                        return new ChangeChunk(last - 1, whole(found, rows));
                    }
                    filter.leftOut(last, key);
                    part = filter.of(last, key);
                }
            }
            return new ChangeChunk(Math.max(from - 1, revisions.current()), whole(found, rows));
        }
    }

    private static Row read(Cursor row, boolean withPrevious) {
        byte[] value = withPrevious ? row.value() : row.valueHead(HistoryRow.HEAD_BYTES);
        return new Row(
                HistoryRow.decode(row.key(), value),
                HistoryRow.stampIn(value),
                withPrevious ? HistoryRow.replacedIn(value) : null);
    }

    /**
     * Completes each change with the version that it wrote, which is stored with the key's next change.
     *
     * @param rest a cursor at the first row after these changes
     */
    private List<KeyChange> whole(List<Row> changes, Cursor rest) {
        changes.sort(AS_IT_HAPPENED);
        NavigableMap<byte[], byte[]> replacedNext = writtenLast(changes, rest);
        List<KeyChange> whole = new ArrayList<>(changes.size());
        for (int i = changes.size() - 1; i >= 0; i--) {
            Row row = changes.get(i);
            byte[] key = row.change.userKey();
            byte[] written = row.change.deletion() ? null : replacedNext.get(key);
            whole.add(new KeyChange(
                    row.change.revision(),
                    UnsafeByteOperations.unsafeWrap(key),
                    written == null
                            ? null
                            : StoredKeyValue.whole(reader, written).message(),
                    previousIn(row),
                    row.stamp));
            if (row.replaced != null) {
                replacedNext.put(key, row.replaced);
            }
        }
        Collections.reverse(whole);
        return whole;
    }

    /** Returns for each key the version that its last change in the list wrote. Deleted keys are left out. */
    private NavigableMap<byte[], byte[]> writtenLast(List<Row> changes, Cursor rest) {
        NavigableMap<byte[], Long> open = new TreeMap<>(Arrays::compareUnsigned);
        for (Row row : changes) {
            if (row.change.deletion()) {
                open.remove(row.change.userKey());
            } else {
                open.put(row.change.userKey(), row.change.revision());
            }
        }
        NavigableMap<byte[], byte[]> written = new TreeMap<>(Arrays::compareUnsigned);
        open.entrySet().removeIf(key -> {
            byte[] newest = reader.get(ColumnFamily.CURRENT, key.getKey());
            boolean stands = newest != null
                    && !revisions.copying()
                    && StoredKeyValue.of(newest).modRevision() == key.getValue();
            if (stands) {
                written.put(key.getKey(), newest);
            }
            return stands;
        });
        for (int walked = 0; walked < ROWS_A_SEARCH * open.size() && rest.valid(); walked++) {
            byte[] key = HistoryRow.userKeyIn(rest.key());
            byte[] replaced = open.remove(key) == null ? null : HistoryRow.replacedIn(rest.value());
            if (replaced != null) {
                written.put(key, replaced);
            }
            rest.next();
        }
        open.forEach((key, revision) -> {
            byte[] then = OldVersionLookup.at(reader, key, revisions.past(revision));
            if (then == null) {
                throw new IllegalStateException("history lacks the version that revision " + revision + " wrote");
            }
            written.put(key, then);
        });
        return written;
    }

    /**
     * Returns the version that a read at the previous revision would find. Returns null if that revision is compacted,
     * even if the version is still on disk.
     */
    private @Nullable StoredKeyValue previousIn(Row row) {
        return row.replaced == null || row.change.revision() - 1 < revisions.compact()
                ? null
                : StoredKeyValue.whole(reader, row.replaced);
    }
}
