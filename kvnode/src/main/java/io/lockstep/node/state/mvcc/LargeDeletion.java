package io.lockstep.node.state.mvcc;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.MutationBatch;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.node.state.storage.SstIngestWriter;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a range whose keys may not fit into memory, in one revision. One scan copies the deleted versions into new
 * SST files of the history; then a single range tombstone deletes the keys. Readers later find the same history as
 * after a deletion key by key.
 *
 * <p>The SST files become durable before the tombstone. After a crash in between, history may contain rows of a
 * revision that the state has not reached. {@link #removeUnfinished} removes them before the first read, and the
 * command is replayed from the log.
 *
 * <p>The keys of a lease form no range, so their tombstones may go through SST files too ({@link #ofKeys}). These
 * become durable after the history and before the new revision. After a crash in between, the keys are put back from
 * history.
 *
 * <p>Ordinary deletions of many keys write their history in the same way, because that is faster than the batch
 * ({@link MvccWriter#deleteInBulkFrom}).
 */
public final class LargeDeletion {
    private static final int ROWS_A_STEP = 10_000;
    private static final long BYTES_A_STEP = 4 << 20;

    /**
     * The limits above which a deletion is rejected.
     *
     * @param bytes the total stored size of keys and values
     */
    public record Bounds(long keys, long bytes) {}

    private final ApplyBatch batch;
    private final long revision;
    private final ChangeStamp stamp;
    private final Bounds bounds;
    private final Consumer<StoredKeyValue> leased;
    private long keys;
    private long bytes;

    LargeDeletion(ApplyBatch batch, long revision, ChangeStamp stamp, Bounds bounds, Consumer<StoredKeyValue> leased) {
        this.batch = batch;
        this.revision = revision;
        this.stamp = stamp;
        this.bounds = bounds;
        this.leased = leased;
    }

    long keys() {
        return keys;
    }

    /** Deletes the keys. Returns the range from the first deleted key to the last, or null if there were none. */
    @Nullable
    KeyRange delete(KeyRange range) {
        byte[] end = range.upperBound();
        if (range.isEmpty()) {
            return null;
        }
        byte[] first = null;
        byte[] last = null;
        History history = new History(batch, revision, stamp);
        try (Cursor rows = batch.longScan(ColumnFamily.CURRENT, range.start(), end)) {
            for (; rows.valid(); rows.next()) {
                last = rows.key();
                first = first == null ? last : first;
                byte[] replaced = rows.value();
                bytes += last.length + replaced.length;
                if (keys >= bounds.keys() || bytes > bounds.bytes()) {
                    throw new KvException.Rejected(KvError.DELETES_TOO_MUCH);
                }
                history.add(last, replaced);
                keys++;
                StoredKeyValue old = StoredKeyValue.of(replaced);
                if (old.lease() != 0) {
                    leased.accept(old);
                }
            }
        }
        if (first == null || last == null) {
            return null;
        }
        byte[] behind = RowReader.successor(last);
        batch.deleteRange(ColumnFamily.CURRENT, first, behind);
        return new KeyRange(first, behind, false);
    }

    /**
     * Returns a consumer that deletes existing keys, which must come in ascending order.
     *
     * @param isBounded whether the tombstones fit the batch. That saves a flush, and later scans can jump over them
     */
    static Consumer<byte[]> ofKeys(ApplyBatch batch, long revision, ChangeStamp stamp, boolean isBounded) {
        History history = new History(batch, revision, stamp);
        SstIngestWriter tombstones = isBounded ? null : batch.newIngestWriter(ColumnFamily.CURRENT);
        return key -> {
            history.add(key, Objects.requireNonNull(batch.get(ColumnFamily.CURRENT, key)));
            if (tombstones == null) {
                batch.delete(ColumnFamily.CURRENT, key);
            } else if (!batch.deleteIfChanged(ColumnFamily.CURRENT, key)) {
                tombstones.delete(key);
            }
        };
    }

    /** Writes the history of one revision's deletions. */
    static final class History {
        private final long revision;
        private final ChangeStamp stamp;
        private final SstIngestWriter changes;
        private final SstIngestWriter landmarks;
        private int sub;

        History(ApplyBatch batch, long revision, ChangeStamp stamp) {
            this.stamp = stamp;
            this.revision = revision;
            this.changes = batch.newIngestWriter(ColumnFamily.HISTORY);
            this.landmarks = batch.newIngestWriter(ColumnFamily.LANDMARKS);
        }

        void add(byte[] key, byte[] replaced) {
            int size = LargeValues.isStub(replaced) ? LargeValues.sizeIn(replaced) : replaced.length;
            HistoryRow row = HistoryRow.of(revision, key, sub++, 0, size, 0);
            changes.add(row.rowKey(), row.rowValue(stamp, replaced));
            landmarks.add(HistoryIndexKey.of(key, revision), HistoryIndexKey.NOTHING);
        }
    }

    /** Undoes a deletion that a crash interrupted. Must run before the state is read. */
    public static void removeUnfinished(Database database, RevisionBounds revisions) {
        byte[] from = HistoryRow.firstKeyOf(revisions.stored() + 1);
        try (Cursor rows = database.cursor(ColumnFamily.HISTORY, from, null)) {
            if (!rows.valid()) {
                return;
            }
            while (rows.valid()) {
                try (MutationBatch step = database.newMutations()) {
                    for (int i = 0; i < ROWS_A_STEP && step.sizeBytes() < BYTES_A_STEP && rows.valid(); i++) {
                        byte[] row = rows.key();
                        step.delete(
                                ColumnFamily.LANDMARKS,
                                HistoryIndexKey.of(HistoryRow.userKeyIn(row), HistoryRow.revisionIn(row)));
                        byte[] replaced = HistoryRow.replacedIn(rows.value());
                        if (replaced != null && isLeasedAt(revisions, StoredKeyValue.of(replaced))) {
                            step.put(ColumnFamily.CURRENT, HistoryRow.userKeyIn(row), replaced);
                        }
                        rows.next();
                    }
                    database.write(step);
                }
            }
        }
        // Delete the history rows last, so that the cleanup can find the landmarks again after another crash.
        try (MutationBatch rest = database.newMutations()) {
            rest.deleteRange(ColumnFamily.HISTORY, from, HistoryRow.firstKeyOf(Long.MAX_VALUE));
            database.write(rest);
        }
    }

    /** Whether a version that the interrupted deletion removed has a lease, and existed at the current revision. */
    private static boolean isLeasedAt(RevisionBounds revisions, StoredKeyValue deleted) {
        return deleted.lease() != 0 && !revisions.copying() && deleted.modRevision() <= revisions.current();
    }
}
