package io.lockstep.node.state.mvcc;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.MutationBatch;

/**
 * Stores a copy of another store's keys at one revision, keeping their revisions and versions. All earlier revisions
 * count as compacted. History begins with the changes of the copied revision, so that a watch can start there. One
 * thread uses an instance.
 */
public final class KeyCopyWriter {
    /** A placeholder for the size of a replaced version that was not copied. */
    private static final int SOME_BYTES = 1;

    private final long revision;
    private int changes;

    public KeyCopyWriter(long revision) {
        this.revision = revision;
    }

    /** Stores a key-value pair and returns its stored size in bytes. */
    public int put(KeyValue kv, MutationBatch rows) {
        byte[] encoded = kv.toByteArray();
        rows.put(ColumnFamily.CURRENT, kv.getKey().toByteArray(), encoded);
        return encoded.length;
    }

    /** Records an event of the copied revision. Events must be passed in the order in which they happened. */
    public void changed(Event event, MutationBatch rows) {
        HistoryRow row = row(event, revision, changes++);
        rows.put(ColumnFamily.HISTORY, row.rowKey(), row.rowValue(null));
    }

    /** Converts an event of the copied revision to a change. The version that it replaced counts as compacted. */
    static HistoryRow row(Event event, long revision, int sub) {
        KeyValue kv = event.getKv();
        boolean deleted = event.getType() == Event.EventType.DELETE;
        boolean created = !deleted && kv.getCreateRevision() == revision;
        return HistoryRow.of(
                revision,
                kv.getKey().toByteArray(),
                sub,
                deleted ? 0 : kv.getSerializedSize(),
                created ? 0 : SOME_BYTES,
                deleted ? 0 : kv.getVersion());
    }
}
