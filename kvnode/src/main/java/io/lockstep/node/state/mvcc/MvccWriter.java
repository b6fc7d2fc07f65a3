package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes keys. All changes of one command share one revision, the current one plus 1 (invariant I2).
 * {@link #commitCommand} makes them visible to the next command. Apply thread only.
 */
public final class MvccWriter {
    private final ApplyBatch batch;
    private final long maxCommandChangeBytes;
    private RevisionBounds revisions;
    private final BatchChanges changes;

    /** The key counts of the database, without the current batch. */
    private RangeCountIndex counts;

    /** The key counts that apply once a large deletion is written, or null if this batch has no such deletion. */
    private @Nullable RangeCountIndex countsAfterDeletion;

    private boolean commandDeletedRange;
    private ChangeStamp stamp = ChangeStamp.UNKNOWN;
    private final ClockRegressionIndex regressionIndex;

    /** The size from which values are stored as {@link LargeValues}. */
    private int largeFromBytes = Integer.MAX_VALUE;

    /** The number of keys from which a deletion is written in bulk. */
    private long bulkFromKeys = Long.MAX_VALUE;

    private boolean compactsInGaps;

    public MvccWriter(ApplyBatch batch, RevisionBounds revisions, long maxCommandChangeBytes) {
        this.batch = batch;
        this.revisions = revisions;
        this.changes = new BatchChanges(batch);
        this.maxCommandChangeBytes = maxCommandChangeBytes;
        this.counts = RangeCountIndex.read(batch, revisions.stored());
        this.regressionIndex = new ClockRegressionIndex(batch.written(), revisions.current());
        batch.commitCommand();
    }

    /** Stores large values apart from now on. Older releases can't read such a state. */
    public void storeLargeValuesApart() {
        storeApartFrom(LargeValues.MIN_BYTES);
    }

    void storeApartFrom(int valueBytes) {
        largeFromBytes = valueBytes;
    }

    /**
     * Allows bulk deletions, which write their history to SST files instead of the batch. Such a command counts as
     * larger than any limit. So that this decides no outcome, it must change at least {@code bytes} in any case.
     */
    public void deleteInBulkFrom(long bytes) {
        bulkFromKeys = Math.ceilDiv(bytes, 3 * ApplyBatch.ROW_OVERHEAD_BYTES); // see deletionBytes
    }

    /** Whether so many keys are deleted in bulk. On a nearly full disk they are not, because that needs new files. */
    public boolean deletesInBulk(long keys) {
        return keys >= bulkFromKeys && batch.hasDiskSpaceFor(2 * maxCommandChangeBytes);
    }

    /** Sets the stamp of the following changes. Older releases can't read a state with known stamps. */
    public void stamp(ChangeStamp next) {
        stamp = next;
    }

    public ClockRegressionIndex regressionIndex() {
        return regressionIndex;
    }

    /** Returns the store's revisions as of the last {@link #commitCommand}. */
    public RevisionBounds revisions() {
        return revisions;
    }

    /**
     * Returns the revisions as the current command sees them. Once the command has changed a key, its own revision is
     * the newest.
     */
    public RevisionBounds revisionsWithin() {
        return hasChanged()
                ? new RevisionBounds(nextRevision(), revisions.compact(), false, revisions.gaps())
                : revisions;
    }

    private boolean hasChanged() {
        return changes.commandSize() > 0 || commandDeletedRange;
    }

    long nextRevision() {
        return revisions.current() + 1;
    }

    public @Nullable StoredKeyValue newest(ByteString key) {
        byte[] row = batch.get(ColumnFamily.CURRENT, key.toByteArray());
        return row == null ? null : StoredKeyValue.onDemand(batch, row);
    }

    /** Evaluates a transaction's comparisons against the state before the transaction. */
    public TxnPlan plan(TxnRequest txn) {
        return TxnPlan.of(txn, new VersionedKeyReader(batch, revisions));
    }

    /** Returns an executor for ranges that sees the changes of the current command. */
    RangeExecutor ranges(Runnable stillAllowed) {
        return new RangeExecutor(batch, revisionsWithin(), this::count, stillAllowed);
    }

    private long count(KeyRange range) {
        long[] count = {counts.count(range, batch.written())};
        changes.forEachAdded((key, added) -> count[0] += range.contains(key) ? added : 0);
        return count[0];
    }

    /** Returns how many keys were put since the last {@link #endBatch}. */
    public long puts() {
        return changes.puts();
    }

    /** Returns the key counts as of the last {@link #endBatch}. */
    public RangeCountIndex counts() {
        return counts;
    }

    /**
     * Puts a key, and returns the stored size of the pair in bytes.
     *
     * @param old the result of {@link #newest} for the key
     * @throws KvException.Rejected if the key changes twice or the command changes too much; the caller must then roll
     *     back the command
     */
    public int put(ByteString key, ByteString value, long lease, @Nullable StoredKeyValue old) {
        int storedBytes = putUnbounded(key, value, lease, old);
        requireWithinBound(batch.commandBytes());
        return storedBytes;
    }

    /** Puts a key as {@link #put} does, but without a size limit. */
    public int putUnbounded(ByteString key, ByteString value, long lease, @Nullable StoredKeyValue old) {
        KeyValue kv = KeyValue.newBuilder()
                .setKey(key)
                .setValue(value)
                .setLease(lease)
                .setModRevision(nextRevision())
                .setCreateRevision(old == null ? nextRevision() : old.createRevision())
                .setVersion(old == null ? 1 : old.version() + 1)
                .build();
        return store(kv, old);
    }

    /**
     * Stores a version with the revisions and version number that it already has, without a size limit. Returns the
     * stored size of the pair in bytes.
     *
     * @param kv a version of the next revision
     * @param old the result of {@link #newest} for the key
     * @throws KvException.Rejected DUPLICATE_KEY; the caller must then roll back the command
     */
    public int store(KeyValue kv, @Nullable StoredKeyValue old) {
        byte[] userKey = kv.getKey().toByteArray();
        requireUnchanged(userKey, old);
        byte[] encoded = kv.toByteArray();
        batch.put(ColumnFamily.CURRENT, userKey, rowOf(kv, encoded));
        recordChange(userKey, kv, encoded.length, old);
        changes.add(userKey, new KeyChange(nextRevision(), kv.getKey(), kv, old, stamp));
        return encoded.length;
    }

    private byte[] rowOf(KeyValue kv, byte[] encoded) {
        if (kv.getValue().size() < largeFromBytes) {
            return encoded;
        }
        byte[] rest = kv.toBuilder().clearValue().build().toByteArray();
        return LargeValues.store(batch, LargeValues.address(nextRevision(), changes.commandSize()), encoded, rest);
    }

    /**
     * Deletes the keys of a range, and returns their number.
     *
     * @param deleted gets each key's last version, in key order. What it changes counts only for later steps
     * @throws KvException.Rejected if a key changes twice or the command changes too much; the caller must then roll
     *     back the command
     */
    public long delete(KeyRange range, Consumer<StoredKeyValue> deleted) {
        return delete(range, false, deleted);
    }

    /** @param isAlone whether the command does nothing else, so that many keys may be deleted in bulk */
    public long delete(KeyRange range, boolean isAlone, Consumer<StoredKeyValue> deleted) {
        if (range.single()) {
            return deleteOne(UnsafeByteOperations.unsafeWrap(range.start()), deleted);
        }
        Present present = range.isEmpty() ? null : checkDeletion(range);
        if (present == null) {
            return 0;
        }
        if (isAlone && deletesInBulk(present.keys())) {
            removeRange(present, deleted);
        } else {
            batch.forEachRow(ColumnFamily.CURRENT, present.first(), present.end(), (key, row) -> {
                StoredKeyValue old = StoredKeyValue.onDemand(batch, row);
                remove(UnsafeByteOperations.unsafeWrap(key), old);
                deleted.accept(old);
                return true;
            });
        }
        return present.keys();
    }

    /** The keys that a range has: the first one, the successor of the last one, and their number. */
    private record Present(byte[] first, byte[] end, long keys) {}

    private void removeRange(Present present, Consumer<StoredKeyValue> deleted) {
        LargeDeletion.History history = new LargeDeletion.History(batch, nextRevision(), stamp);
        removeInBulk(counted -> batch.forEachRow(ColumnFamily.CURRENT, present.first(), present.end(), (key, row) -> {
            history.add(key, row);
            batch.deleteIfChanged(ColumnFamily.CURRENT, key);
            counted.accept(key);
            deleted.accept(StoredKeyValue.onDemand(batch, row));
            return true;
        }));
        batch.deleteRange(ColumnFamily.CURRENT, present.first(), present.end());
    }

    private long deleteOne(ByteString key, Consumer<StoredKeyValue> deleted) {
        StoredKeyValue old = newest(key);
        if (old == null) {
            return 0;
        }
        remove(key, old);
        requireWithinBound(batch.commandBytes());
        deleted.accept(old);
        return 1;
    }

    /**
     * Checks a deletion by a scan that keeps nothing. The order of the rules decides the error, so
     * it is the same in all releases: first the stored size of the whole range, and then for each key in turn, whether
     * it changes twice, and the size of the changes so far.
     *
     * @return null if the range has no keys
     */
    private @Nullable Present checkDeletion(KeyRange range) {
        long keys = 0;
        long storedBytes = 0;
        long changedBytes = batch.commandBytes();
        boolean changesTwice = false;
        byte[] head = new byte[LargeValues.HEAD_BYTES];
        try (Cursor rows = batch.cursor(ColumnFamily.CURRENT, range.start(), range.end())) {
            if (!rows.valid()) {
                return null;
            }
            byte[] first = rows.key();
            byte[] key = first;
            for (; rows.valid(); rows.next(), keys++) {
                key = rows.key();
                int rowBytes = rows.copyValue(head);
                int pairBytes = LargeValues.isStub(head) ? LargeValues.sizeIn(head) : rowBytes;
                storedBytes += pairBytes;
                changedBytes += deletionBytes(key, pairBytes);
                changesTwice = changesTwice || changes.commandHas(nextRevision(), key);
                requireWithinBound(changesTwice ? storedBytes : changedBytes);
            }
            if (changesTwice) {
                throw new KvException.Rejected(KvError.DUPLICATE_KEY);
            }
            return new Present(first, RowReader.successor(key), keys);
        }
    }

    /** Returns what {@link #remove} adds to the size of a command: a tombstone, a row of history and a landmark. */
    private static long deletionBytes(byte[] key, int pairBytes) {
        long historyBytes = (long) Long.BYTES + key.length + HistoryRow.NUMBERS_BYTES + pairBytes;
        return key.length + historyBytes + HistoryIndexKey.of(key, 0).length + 3L * ApplyBatch.ROW_OVERHEAD_BYTES;
    }

    /**
     * Deletes one key, without a size limit.
     *
     * @param old the result of {@link #newest} for the key
     * @throws KvException.Rejected DUPLICATE_KEY; the caller must then roll back the command
     */
    public void remove(ByteString key, @Nullable StoredKeyValue old) {
        byte[] userKey = key.toByteArray();
        requireUnchanged(userKey, old);
        batch.delete(ColumnFamily.CURRENT, userKey);
        recordChange(userKey, KeyValue.getDefaultInstance(), 0, old);
        changes.add(userKey, new KeyChange(nextRevision(), key, null, old, stamp));
    }

    /**
     * Deletes a range that may not fit into memory, and returns the number of deleted keys. The batch must be empty,
     * and must be written before the next command.
     *
     * @param leased called with each deleted key that has a lease
     * @throws KvException.Rejected DELETES_TOO_MUCH; the caller must then roll back the command
     */
    public long deleteLarge(KeyRange range, LargeDeletion.Bounds bounds, Consumer<StoredKeyValue> leased) {
        LargeDeletion deletion = new LargeDeletion(batch, nextRevision(), stamp, bounds, leased);
        if (counts.count(range, batch.written()) > bounds.keys()) {
            throw new KvException.Rejected(KvError.DELETES_TOO_MUCH);
        }
        KeyRange deleted = deletion.delete(range);
        if (deleted != null) {
            commandDeletedRange = true;
            countsAfterDeletion = counts.without(deleted, batch.written(), nextRevision(), batch);
        }
        return deletion.keys();
    }

    /**
     * Deletes keys that may not fit into memory, with the same result as {@link #remove}. The command must change no
     * other key and must not be rejected, and the batch must be written before the next one.
     *
     * @param keys passes at least one key to its argument; all exist, and come in ascending order
     * @param isBounded whether the keys are within the limits of one command, so that their tombstones fit the batch
     */
    public void removeMany(Consumer<Consumer<byte[]>> keys, boolean isBounded) {
        Consumer<byte[]> deletion = LargeDeletion.ofKeys(batch, nextRevision(), stamp, isBounded);
        removeInBulk(counted -> keys.accept(deletion.andThen(counted)));
    }

    /** @param deletion deletes keys, and passes each to its argument */
    private void removeInBulk(Consumer<Consumer<byte[]>> deletion) {
        // Count the batch's earlier changes now. Watchers then read them from history, together with this revision.
        countChanges();
        changes.clear();
        countsAfterDeletion = counts.withoutEach(deletion, nextRevision(), batch);
        commandDeletedRange = true;
    }

    /** A key may not change twice in one revision. An older version proves that it has not changed yet. */
    private void requireUnchanged(byte[] userKey, @Nullable StoredKeyValue old) {
        if ((old == null || old.modRevision() >= nextRevision()) && changes.commandHas(nextRevision(), userKey)) {
            throw new KvException.Rejected(KvError.DUPLICATE_KEY);
        }
    }

    /**
     * @param kv the new version, or the default instance for a deletion
     */
    private void recordChange(byte[] userKey, KeyValue kv, int newBytes, @Nullable StoredKeyValue old) {
        HistoryRow row = HistoryRow.of(
                nextRevision(),
                userKey,
                changes.commandSize(),
                newBytes,
                old == null ? 0 : old.sizeBytes(),
                kv.getVersion());
        batch.put(ColumnFamily.HISTORY, row.rowKey(), row.rowValue(stamp, old == null ? null : old.row()));
        batch.count(-stamp.storedBytes()); // no outcome may depend on a stamp
        if (old != null) {
            batch.count(old.sizeBytes() - old.row().length); // the watchers get the whole version
        }
        if (row.landmark()) {
            batch.put(ColumnFamily.LANDMARKS, HistoryIndexKey.of(userKey, row.revision()), HistoryIndexKey.NOTHING);
        }
    }

    /** Visits the changes of the current command so far, in order, except those of a large deletion. */
    public void forEachCommandChange(Consumer<KeyChange> visitor) {
        changes.forEachOfCommand(nextRevision(), visitor);
    }

    /** @throws KvException.Rejected COMMAND_CHANGES_TOO_MUCH if one command may not change so many bytes */
    public void requireWithinBound(long bytes) {
        if (bytes > maxCommandChangeBytes) {
            throw new KvException.Rejected(KvError.COMMAND_CHANGES_TOO_MUCH);
        }
    }

    /** From now on, a compaction within a gap compacts to the gap's end, which has the same keys. */
    public void compactInGaps() {
        compactsInGaps = true;
    }

    /** Compacts history before the revision. Readers lose access at once; {@link Compactor} deletes the rows later. */
    public void compact(long requested) {
        long revision = compactsInGaps ? revisions.next(requested - 1) : requested;
        if (revision == revisions.compact() || revisions.isCompacted(revision)) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        if (revision > revisions.current()) {
            throw new KvException.Rejected(KvError.FUTURE_REVISION);
        }
        revisions = new RevisionBounds(revisions.current(), revision, revisions.copying(), revisions.gaps());
    }

    /**
     * Skips revisions, and marks all history before the new revision as compacted. The batch must be written before the
     * next change.
     */
    public void skip(long skipped) {
        long current = revisions.current() + skipped;
        revisions = new RevisionBounds(current, current);
    }

    /** Like {@link #skip}, but only the skipped revisions count as compacted. */
    public void skipKeepingHistory(long skipped) {
        revisions = revisions.skipping(skipped);
    }

    /** Commits the changes of the current command to the batch, so that the next command sees them. */
    public void commitCommand() {
        if (hasChanged()) {
            regressionIndex.note(nextRevision(), stamp.millis());
        }
        revisions = revisionsWithin();
        commandDeletedRange = false;
        changes.commitCommand();
        batch.commitCommand();
    }

    /** Rolls back the changes of the current command, because it was rejected. */
    public void rollBackCommand() {
        commandDeletedRange = false;
        countsAfterDeletion = null;
        changes.rollBackCommand();
        batch.rollBackCommand();
    }

    /**
     * Adds the new key counts to the batch. Must be called just before the batch is written.
     *
     * @return the changes committed since the last call, in order; none if they did not fit into memory
     */
    public List<KeyChange> endBatch() {
        countChanges();
        return changes.take();
    }

    private void countChanges() {
        counts = countsAfterDeletion == null
                ? counts.after(changes::forEachAdded, revisions.stored(), batch)
                : countsAfterDeletion;
        countsAfterDeletion = null;
    }

    /** See {@link ApplyBatch#discard}. */
    public void discardBatch() {
        batch.discard();
        changes.take();
    }

    // The remaining methods serve only StandbyCopyWriter, and ordinary writes never call them.

    ApplyBatch batch() {
        return batch;
    }

    void setRevisions(RevisionBounds next) {
        revisions = next;
    }

    /** Includes a change in the key counts, without reporting it to watchers. */
    void countHidden(KeyChange change) {
        changes.addHidden(change);
    }
}
