package io.lockstep.node.state.mvcc;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Makes a store the copy of another one, piece by piece, while its readers still see the old state.
 *
 * <p><b>Problem.</b> A copy of millions of keys takes many commands. Nobody may see a part of it, and there is no space
 * for a second store next to the first.
 *
 * <p><b>Rule.</b> The copy is one large change, at the revision after the current one. Each key that the copy changes
 * gets the other store's version at once. It also gets a row of history, and a landmark for that row, with the old
 * version that readers still see. The revision does not become current, so every read goes through history
 * ({@link RevisionBounds#stored}). The last piece makes the copied revision the current one, and marks everything before it
 * as compacted. An unfinished copy can also be undone.
 *
 * <p><b>Why it is safe.</b> {@link OldVersionLookup} starts a read at the first landmark after the requested revision, so it
 * finds the old version and never looks at the copied one. Nothing else changes keys meanwhile. A key that is placed
 * twice keeps the replaced version of its first row.
 *
 * <p><b>Example.</b> Readers are at revision 5, and a copy of revision 900 is under way:
 *
 * <pre>
 *   newest   a, changed in 812   b, changed in 3
 *   history  6: replaced the a of revision 2 (landmark)   6: replaced c, which the copy lacks (landmark)
 *
 *   read at 5: a of revision 2, b of revision 3, c
 *   complete:  900 is current and compacted; a of 812, b of 3
 * </pre>
 */
final class StandbyCopyStaging {
    /** The most changes that one command undoes. */
    private static final int MAX_UNDONE = 10_000;

    private static final long MAX_UNDONE_BYTES = 8 << 20;

    private static final byte[] UNKNOWN_CHANGES_ROW = "unknown_changes".getBytes(StandardCharsets.UTF_8);

    private final ApplyBatch batch;

    StandbyCopyStaging(ApplyBatch batch) {
        this.batch = batch;
    }

    static boolean isSame(@Nullable KeyValue kv, @Nullable StoredKeyValue stored) {
        if (kv == null || stored == null) {
            return kv == null && stored == null;
        }
        return Arrays.equals(kv.toByteArray(), stored.encoded());
    }

    /**
     * Writes one key of the copy.
     *
     * @param revision the revision after the current one
     * @param kv the copied version, or null if the other store does not have the key
     * @param stored the version that is stored now, or null
     */
    void place(long revision, byte[] userKey, @Nullable KeyValue kv, @Nullable StoredKeyValue stored) {
        byte[] row = batch.get(ColumnFamily.HISTORY, HistoryRow.rowKey(revision, userKey));
        byte[] visible = row != null ? HistoryRow.replacedIn(row) : stored == null ? null : stored.encoded();
        byte[] placed = kv == null ? null : kv.toByteArray();
        HistoryRow change = new HistoryRow(
                revision, userKey, 0, placed == null ? 0 : placed.length, visible == null ? 0 : visible.length, true);
        batch.put(ColumnFamily.HISTORY, change.rowKey(), change.rowValue(visible));
        batch.put(ColumnFamily.LANDMARKS, HistoryIndexKey.of(userKey, revision), HistoryIndexKey.NOTHING);
        store(userKey, placed);
        // The history row holds the whole version, because completing the copy may drop that row without reading it.
        if (stored != null && LargeValues.isStub(stored.row())) {
            batch.delete(ColumnFamily.VALUES, LargeValues.addressIn(stored.row()));
        }
    }

    private void store(byte[] userKey, byte @Nullable [] version) {
        if (version == null) {
            batch.delete(ColumnFamily.CURRENT, userKey);
        } else {
            batch.put(ColumnFamily.CURRENT, userKey, version);
        }
    }

    /** Undoes as many changes of the copy as fit into one command. Returns true if none is left. */
    boolean undo(long revision, int most, StandbyCopyWriter.RollbackListener listener) {
        int[] rows = new int[1];
        long[] bytes = new long[1];
        byte[] end = HistoryRow.firstKeyOf(revision + 1);
        return batch.forEachRow(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(revision), end, (rowKey, row) -> {
            if (rows[0]++ >= Math.min(most, MAX_UNDONE) || bytes[0] >= MAX_UNDONE_BYTES) {
                return false;
            }
            bytes[0] += HistoryRow.decode(rowKey, row).replacedBytes();
            undo(rowKey, row, listener);
            return true;
        });
    }

    private void undo(byte[] rowKey, byte[] row, StandbyCopyWriter.RollbackListener listener) {
        byte[] userKey = HistoryRow.userKeyIn(rowKey);
        byte[] placed = batch.get(ColumnFamily.CURRENT, userKey);
        byte[] visible = HistoryRow.replacedIn(row);
        store(userKey, visible);
        batch.delete(ColumnFamily.HISTORY, rowKey);
        batch.delete(ColumnFamily.LANDMARKS, HistoryIndexKey.of(userKey, HistoryRow.revisionIn(rowKey)));
        listener.onRolledBack(ByteString.copyFrom(userKey), stored(placed), stored(visible));
    }

    private static @Nullable StoredKeyValue stored(byte @Nullable [] encoded) {
        return encoded == null ? null : StoredKeyValue.of(encoded);
    }

    /**
     * Records the changes of the copied revision as the start of this store's history.
     *
     * @param hidden the revision under which the copy was written
     */
    void complete(long hidden, long copiedRevision, Collection<Event> events) {
        if (copiedRevision == hidden) {
            // Delete the history rows that the copy wrote at the copied revision. Compaction removes those at an
            // earlier one. Their landmarks stay, but no read reaches them.
            batch.deleteEach(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(hidden), HistoryRow.firstKeyOf(hidden + 1));
        }
        int sub = 0;
        for (Event event : events) {
            HistoryRow change = KeyCopyWriter.row(event, copiedRevision, sub++);
            batch.put(ColumnFamily.HISTORY, change.rowKey(), change.rowValue(null));
        }
    }

    void markChangesUnknown(long copiedRevision) {
        batch.put(ColumnFamily.META, UNKNOWN_CHANGES_ROW, Longs.toByteArray(copiedRevision));
    }

    /** Returns whether the revision arrived as a copy without its changes. */
    static boolean lacksChanges(RowReader reader, long revision) {
        return Arrays.equals(reader.get(ColumnFamily.META, UNKNOWN_CHANGES_ROW), Longs.toByteArray(revision));
    }
}
