package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a standby's full copy of its source's keys, and then makes the copy visible or rolls it back. The copy takes
 * many commands; {@link StandbyCopyStaging} explains how it stays invisible meanwhile. This class has no state of its own: it
 * works on the batch and the revisions of a {@link MvccWriter}. Apply thread only.
 */
public final class StandbyCopyWriter {
    /** Receives each change that is rolled back: the version that the copy had written, and the restored one. */
    @FunctionalInterface
    public interface RollbackListener {
        void onRolledBack(ByteString key, @Nullable StoredKeyValue placed, @Nullable StoredKeyValue before);
    }

    private final MvccWriter writer;
    private final StandbyCopyStaging rows;

    public StandbyCopyWriter(MvccWriter writer) {
        this.writer = writer;
        this.rows = new StandbyCopyStaging(writer.batch());
    }

    /** Starts or continues the copy. The changes of {@link #place} stay invisible until {@link #complete}. */
    public void begin() {
        setCopying(true);
    }

    /**
     * Writes one key of the copy. Returns false if the key already had this version.
     *
     * @param kv the source's version, or null if the source does not have the key
     * @param old the result of {@link MvccWriter#newest} for the key
     */
    public boolean place(ByteString key, @Nullable KeyValue kv, @Nullable StoredKeyValue old) {
        if (StandbyCopyStaging.isSame(kv, old)) {
            return false;
        }
        rows.place(writer.nextRevision(), key.toByteArray(), kv, old);
        writer.countHidden(new KeyChange(writer.nextRevision(), key, kv, old));
        return true;
    }

    /** Rolls back as many changes of the copy as fit into one command. Returns true once none is left. */
    public boolean rollBack(int maxChanges, RollbackListener listener) {
        long revision = writer.nextRevision();
        boolean done = rows.undo(revision, maxChanges, (key, placed, before) -> {
            writer.countHidden(new KeyChange(revision, key, before == null ? null : before.message(), placed));
            listener.onRolledBack(key, placed, before);
        });
        if (done) {
            setCopying(false);
        }
        return done;
    }

    /**
     * Makes the copy visible. The batch must be empty, and must be written before the next change.
     *
     * @param events the changes of the copied revision, at most one for each key
     */
    public void complete(long copiedRevision, Collection<Event> events) {
        rows.complete(writer.nextRevision(), copiedRevision, events);
        writer.setRevisions(new RevisionBounds(copiedRevision, copiedRevision));
    }

    /**
     * Completes a copy whose revision directly follows this store's. The history rows that the copy wrote become the
     * changes of that revision.
     */
    public void completeAsPlaced() {
        writer.setRevisions(new RevisionBounds(writer.nextRevision(), writer.nextRevision()));
    }

    /** Completes a copy of a revision whose changes are not known. Watches can only start after it. */
    public void completeWithoutChanges(long copiedRevision) {
        complete(copiedRevision, List.of());
        rows.markChangesUnknown(copiedRevision);
    }

    private void setCopying(boolean copying) {
        RevisionBounds now = writer.revisions();
        writer.setRevisions(new RevisionBounds(now.current(), now.compact(), copying, now.gaps()));
    }
}
