package io.lockstep.node.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.storage.ApplyBatch;
import io.lockstep.node.storage.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes keys. All changes of one command share one revision, the current one plus 1 (invariant I2), and become visible
 * to the next command when this one is kept. Apply thread only.
 */
public final class MvccWriter {
    private final ApplyBatch batch;
    private final long maxCommandChangeBytes;
    private Revisions revisions;
    /** Keys that the command under way changed: none may change twice, or a revision would name two versions of it. */
    private final Set<byte[]> changedKeys = new TreeSet<>(Arrays::compareUnsigned);

    /** Of the command under way, and of those that were kept since the last {@link #endBatch}. */
    private final List<KeyChange> commandChanges = new ArrayList<>();

    private List<KeyChange> keptChanges = new ArrayList<>();
    private final HiddenCopy copy;
    /** Changes of a copy since the last {@link #endBatch}: they count as keys in the database, but nobody hears of them. */
    private List<KeyChange> copiedChanges = new ArrayList<>();

    /** Of what is written. */
    private KeyCounts counts;

    /** Once a large deletion, which has the batch to itself, is written; null: there is none. */
    private @Nullable KeyCounts countsAfterDeletion;

    private boolean commandDeletedRange;

    public MvccWriter(ApplyBatch batch, Revisions revisions, long maxCommandChangeBytes) {
        this.batch = batch;
        this.revisions = revisions;
        this.maxCommandChangeBytes = maxCommandChangeBytes;
        this.counts = KeyCounts.read(batch);
        this.copy = new HiddenCopy(batch);
        batch.keepCommand();
    }

    /** As of the last kept command. */
    public Revisions revisions() {
        return revisions;
    }

    /** As the command under way sees them: with its own revision once it has changed something. */
    public Revisions revisionsWithin() {
        boolean unchanged = changedKeys.isEmpty() && !commandDeletedRange;
        return unchanged ? revisions : new Revisions(nextRevision(), revisions.compact());
    }

    private long nextRevision() {
        return revisions.current() + 1;
    }

    public @Nullable StoredKeyValue newest(ByteString key) {
        byte[] encoded = batch.get(Family.CURRENT, key.toByteArray());
        return encoded == null ? null : StoredKeyValue.of(encoded);
    }

    /** Decides a transaction's comparisons on the state before it. */
    public TxnPlan plan(TxnRequest txn) {
        return TxnPlan.of(txn, new Versions(batch, revisions));
    }

    /** Executes ranges on the state as the command under way sees it. */
    RangeExecutor ranges(Runnable stillAllowed) {
        return new RangeExecutor(batch, revisionsWithin(), this::count, stillAllowed);
    }

    private long count(KeyRange range) {
        return counts.count(range, batch.written()) + added(keptChanges, range) + added(commandChanges, range);
    }

    private static int added(List<KeyChange> changes, KeyRange range) {
        int added = 0;
        for (KeyChange change : changes) {
            if (KeyCounts.added(change) != 0 && range.contains(change.key().toByteArray())) {
                added += KeyCounts.added(change);
            }
        }
        return added;
    }

    /** Of what is written. */
    public KeyCounts counts() {
        return counts;
    }

    /**
     * @param old what {@link #newest} gave for the key
     * @return bytes of the pair as it is stored
     * @throws KvException.Rejected the command must then be dropped
     */
    public int put(ByteString key, ByteString value, long lease, @Nullable StoredKeyValue old) {
        KeyValue kv = KeyValue.newBuilder()
                .setKey(key)
                .setValue(value)
                .setLease(lease)
                .setModRevision(nextRevision())
                .setCreateRevision(old == null ? nextRevision() : old.createRevision())
                .setVersion(old == null ? 1 : old.version() + 1)
                .build();
        int storedBytes = store(kv, old);
        requireWithinBound(batch.commandBytes());
        return storedBytes;
    }

    /**
     * Stores a version with the numbers that it comes with. Its size is not bounded.
     *
     * @param kv of the next revision
     * @param old what {@link #newest} gave for the key
     * @return bytes of the pair as it is stored
     * @throws KvException.Rejected DUPLICATE_KEY; the command must then be dropped
     */
    public int store(KeyValue kv, @Nullable StoredKeyValue old) {
        byte[] userKey = kv.getKey().toByteArray();
        noteChange(userKey);
        byte[] encoded = kv.toByteArray();
        batch.put(Family.CURRENT, userKey, encoded);
        recordChange(userKey, kv, encoded.length, old);
        commandChanges.add(new KeyChange(nextRevision(), kv.getKey(), kv, old));
        return encoded.length;
    }

    /**
     * Deletes the keys of a range.
     *
     * @return what was there, in key order
     * @throws KvException.Rejected the command must then be dropped
     */
    public List<StoredKeyValue> delete(KeyRange range) {
        List<StoredKeyValue> doomed = newestOf(range);
        for (StoredKeyValue old : doomed) {
            remove(UnsafeByteOperations.unsafeWrap(old.key()), old);
            requireWithinBound(batch.commandBytes());
        }
        return doomed;
    }

    /**
     * Deletes one key. The size of the change is not bounded.
     *
     * @param old what {@link #newest} gave for the key
     * @throws KvException.Rejected DUPLICATE_KEY; the command must then be dropped
     */
    public void remove(ByteString key, @Nullable StoredKeyValue old) {
        byte[] userKey = key.toByteArray();
        noteChange(userKey);
        batch.delete(Family.CURRENT, userKey);
        recordChange(userKey, KeyValue.getDefaultInstance(), 0, old);
        commandChanges.add(new KeyChange(nextRevision(), key, null, old));
    }

    /**
     * Deletes the keys of a range that may hold more than memory. The batch must be empty, and be written before the next
     * command.
     *
     * @param leased called with each key that carries a lease
     * @return how many keys there were
     * @throws KvException.Rejected DELETES_TOO_MUCH; the command must then be dropped
     */
    public long deleteLarge(KeyRange range, LargeDeletion.Bounds bounds, Consumer<StoredKeyValue> leased) {
        LargeDeletion deletion = new LargeDeletion(batch, nextRevision(), bounds, leased);
        if (counts.count(range, batch.written()) > bounds.keys()) {
            throw new KvException.Rejected(KvError.DELETES_TOO_MUCH);
        }
        KeyRange deleted = deletion.delete(range);
        if (deleted != null) {
            commandDeletedRange = true;
            countsAfterDeletion = counts.without(deleted, batch.written(), batch);
        }
        return deletion.keys();
    }

    private List<StoredKeyValue> newestOf(KeyRange range) {
        if (range.single()) {
            byte[] encoded = batch.get(Family.CURRENT, range.start());
            return encoded == null ? List.of() : List.of(StoredKeyValue.of(encoded));
        }
        List<StoredKeyValue> found = new ArrayList<>();
        if (range.isEmpty()) {
            return found;
        }
        long bytes = 0;
        try (NewestScan scan = new NewestScan(batch, range)) {
            while (scan.advance()) {
                StoredKeyValue kv = StoredKeyValue.of(scan.encoded());
                bytes += kv.encoded().length;
                requireWithinBound(bytes);
                found.add(kv);
            }
        }
        return found;
    }

    private void noteChange(byte[] userKey) {
        if (!changedKeys.add(userKey)) {
            throw new KvException.Rejected(KvError.DUPLICATE_KEY);
        }
    }

    /** @param kv the new version; the default instance: there is none */
    private void recordChange(byte[] userKey, KeyValue kv, int newBytes, @Nullable StoredKeyValue old) {
        byte[] replaced = old == null ? null : old.encoded();
        Change change = Change.of(
                nextRevision(),
                userKey,
                changedKeys.size() - 1,
                newBytes,
                replaced == null ? 0 : replaced.length,
                kv.getVersion());
        batch.put(Family.HISTORY, change.rowKey(), change.rowValue(replaced));
        if (change.landmark()) {
            batch.put(Family.LANDMARKS, LandmarkKey.of(userKey, change.revision()), LandmarkKey.NOTHING);
        }
    }

    private void requireWithinBound(long bytes) {
        if (bytes > maxCommandChangeBytes) {
            throw new KvException.Rejected(KvError.COMMAND_CHANGES_TOO_MUCH);
        }
    }

    /**
     * Lets go of what was superseded before the revision: at once for every reader, on disk later, by {@link Compactor}.
     */
    public void compact(long revision) {
        if (revision <= revisions.compact()) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        if (revision > revisions.current()) {
            throw new KvException.Rejected(KvError.FUTURE_REVISION);
        }
        revisions = new Revisions(revisions.current(), revision, revisions.copying());
    }

    /** Skips revisions: history before the new one counts as compacted. The batch must be written before the next change. */
    public void skip(long skipped) {
        long current = revisions.current() + skipped;
        revisions = new Revisions(current, current);
    }

    /** From now on nobody sees what {@link #place} changes, until {@link #completeCopy}. */
    public void beginCopy() {
        revisions = new Revisions(revisions.current(), revisions.compact(), true);
    }

    /**
     * Places a key as another site has it.
     *
     * @param kv null: it does not have the key
     * @param old what {@link #newest} gave for the key
     * @return false: nothing had to be changed
     */
    public boolean place(ByteString key, @Nullable KeyValue kv, @Nullable StoredKeyValue old) {
        if (HiddenCopy.isSame(kv, old)) {
            return false;
        }
        copy.place(nextRevision(), key.toByteArray(), kv, old);
        copiedChanges.add(new KeyChange(nextRevision(), key, kv, old));
        return true;
    }

    /** Called with each change that was taken back: what the copy had placed, and what is there again. */
    @FunctionalInterface
    public interface Undone {
        void from(ByteString key, @Nullable StoredKeyValue placed, @Nullable StoredKeyValue before);
    }

    /** Takes back changes of the copy, as many as fit into one command. Returns whether none is left: then the copy is gone. */
    public boolean undoCopy(int most, Undone undone) {
        boolean gone = copy.undo(nextRevision(), most, (key, placed, before) -> {
            copiedChanges.add(new KeyChange(nextRevision(), key, before == null ? null : before.message(), placed));
            undone.from(key, placed, before);
        });
        if (gone) {
            revisions = new Revisions(revisions.current(), revisions.compact());
        }
        return gone;
    }

    /**
     * Makes the copy visible. The batch must be empty before, and be written before the next change.
     *
     * @param events what happened at the copied revision, each key once
     */
    public void completeCopy(long copiedRevision, Collection<Event> events) {
        copy.complete(nextRevision(), copiedRevision, events);
        revisions = new Revisions(copiedRevision, copiedRevision);
    }

    /** Completes a copy of the very next revision. The copy's rows of history stay as the changes of that revision. */
    public void completeCopyAsPlaced() {
        revisions = new Revisions(nextRevision(), nextRevision());
    }

    /** Completes a copy of a revision whose changes are not known. Watches can only start after it. */
    public void completeCopyWithoutChanges(long copiedRevision) {
        completeCopy(copiedRevision, List.of());
        copy.markChangesUnknown(copiedRevision);
    }

    /** The command under way stands. */
    public void keepCommand() {
        revisions = revisionsWithin();
        changedKeys.clear();
        commandDeletedRange = false;
        keptChanges.addAll(commandChanges);
        commandChanges.clear();
        batch.keepCommand();
    }

    /** The command under way was refused: nothing of it happened. */
    public void dropCommand() {
        changedKeys.clear();
        commandDeletedRange = false;
        countsAfterDeletion = null;
        commandChanges.clear();
        batch.dropCommand();
    }

    /**
     * Right before the batch is written: adds to it how many keys there are then.
     *
     * @return what was kept since the last call, in order; the caller's from now on. Without the changes of a large deletion,
     *     which has the batch to itself
     */
    public List<KeyChange> endBatch() {
        List<KeyChange> counted = keptChanges;
        if (!copiedChanges.isEmpty()) {
            counted = copiedChanges;
            counted.addAll(keptChanges);
            copiedChanges = new ArrayList<>();
        }
        counts = countsAfterDeletion == null ? counts.after(counted, batch) : countsAfterDeletion;
        countsAfterDeletion = null;
        List<KeyChange> taken = keptChanges;
        keptChanges = new ArrayList<>();
        return taken;
    }
}
