package io.lockstep.node.state.storage;

import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Changes of rows that {@link Database#write} applies atomically. One thread uses an instance. */
public final class MutationBatch implements AutoCloseable {
    private final Database database;
    private final WriteBatch batch;

    /** @param expectedBytes reserved at once, because a batch that grows is copied again and again */
    MutationBatch(Database database, int expectedBytes) {
        this.batch = new WriteBatch(expectedBytes);
        this.database = database;
    }

    public void put(ColumnFamily family, byte[] key, byte[] value) {
        try {
            batch.put(database.handleToWrite(family), key, value);
        } catch (RocksDBException e) {
            throw new StorageException("cannot add to a write batch", e);
        }
    }

    public void delete(ColumnFamily family, byte[] key) {
        try {
            batch.delete(database.handleToWrite(family), key);
        } catch (RocksDBException e) {
            throw new StorageException("cannot add to a write batch", e);
        }
    }

    /** Deletes the rows of {@code [from, to)}. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
        try {
            batch.deleteRange(database.handle(family), from, to);
        } catch (RocksDBException e) {
            throw new StorageException("cannot add to a write batch", e);
        }
    }

    /** Empties the batch, so that it can be reused after a write. */
    public void clear() {
        batch.clear();
    }

    public long sizeBytes() {
        return batch.getDataSize();
    }

    WriteBatch batch() {
        return batch;
    }

    @Override
    public void close() {
        batch.close();
    }
}
