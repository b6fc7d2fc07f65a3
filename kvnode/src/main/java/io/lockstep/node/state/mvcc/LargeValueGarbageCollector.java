package io.lockstep.node.state.mvcc;

import com.google.common.primitives.Longs;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.MutationBatch;
import java.nio.charset.StandardCharsets;

/**
 * Deletes {@link LargeValues} together with their history, and frees their disk space. Freeing needs a RocksDB
 * compaction (a merge), which rewrites all live values. So the merge waits until it can free as much as it rewrites.
 */
public final class LargeValueGarbageCollector {
    private static final byte[] ROW = "dead_values".getBytes(StandardCharsets.UTF_8);

    private static final long MIN_DEAD_BYTES = 4 << 20;

    private final Database database;

    /**
     * The size of the values deleted since the last merge. Guarded by this: the compacting and merge threads share it.
     */
    private long bytes;

    LargeValueGarbageCollector(Database database) {
        this.database = database;
        byte[] row = database.get(ColumnFamily.META, ROW);
        this.bytes = row == null ? 0 : Longs.fromByteArray(row);
    }

    synchronized void delete(byte[] stub, MutationBatch mutations) {
        bytes += LargeValues.sizeIn(stub);
        mutations.delete(ColumnFamily.VALUES, LargeValues.addressIn(stub));
        mutations.put(ColumnFamily.META, ROW, Longs.toByteArray(bytes));
    }

    /** Returns whether a merge would free at least as much as it rewrites. Any thread. */
    public synchronized boolean isMergeDue() {
        return bytes >= MIN_DEAD_BYTES && 2 * bytes >= database.bytes(ColumnFamily.VALUES);
    }

    /** Resets the count of deleted bytes. Call this before a merge of all large values. */
    synchronized void forget() {
        bytes = 0;
        try (MutationBatch mutations = database.newMutations()) {
            mutations.delete(ColumnFamily.META, ROW);
            database.write(mutations);
        }
    }

    /** Blocks for a time that grows with the size of all large values. */
    public void merge() {
        forget();
        long before = database.bytes(ColumnFamily.VALUES);
        boolean hadSpace = database.pushDown(ColumnFamily.VALUES);
        // That merge does not drop values that a view had pinned during an earlier merge.
        if (hadSpace && database.bytes(ColumnFamily.VALUES) > before / 4 * 3) {
            database.merge(ColumnFamily.VALUES);
        }
    }
}
