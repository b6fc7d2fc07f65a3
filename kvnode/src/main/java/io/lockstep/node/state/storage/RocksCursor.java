package io.lockstep.node.state.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/** A RocksDB iterator with an upper bound. Without the bound it would scan tombstones beyond its range. */
final class RocksCursor implements Cursor {
    private final ReadOptions readOptions;
    private final @Nullable Slice upperBound;
    private final RocksIterator iterator;
    private final CorruptionMarker corruptionMarker;

    /** Whether the iterator is at a row. It is kept here, because each question to the iterator is a native call. */
    private boolean valid;

    RocksCursor(
            RocksIterator iterator,
            ReadOptions readOptions,
            @Nullable Slice upperBound,
            CorruptionMarker corruptionMarker) {
        this.iterator = iterator;
        this.readOptions = readOptions;
        this.upperBound = upperBound;
        this.corruptionMarker = corruptionMarker;
    }

    /** Makes the first seek, and closes the cursor if that fails. */
    Cursor startAt(byte[] from) {
        try {
            seek(from);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public boolean valid() {
        return valid;
    }

    @Override
    public byte[] key() {
        return iterator.key();
    }

    @Override
    public byte[] value() {
        return iterator.value();
    }

    @Override
    public byte[] valueHead(int bytes) {
        byte[] head = new byte[bytes];
        int size = iterator.value(head);
        return size < bytes ? Arrays.copyOf(head, size) : head;
    }

    @Override
    public int copyValue(byte[] target) {
        return iterator.value(target);
    }

    @Override
    public int copyValue(ByteBuffer target) {
        return iterator.value(target);
    }

    @Override
    public void next() {
        iterator.next();
        checkStatus();
    }

    @Override
    public void seek(byte[] key) {
        iterator.seek(key);
        checkStatus();
    }

    /**
     * Checks the iterator's status. On a damaged block an iterator just becomes invalid, which would silently lose
     * rows.
     */
    private void checkStatus() {
        valid = iterator.isValid();
        if (valid) {
            return;
        }
        try {
            iterator.status();
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                throw new ScanTooSlowException();
            }
            throw corruptionMarker.failure("cannot read the state database", e);
        }
    }

    @Override
    public void close() {
        iterator.close();
        readOptions.close();
        if (upperBound != null) {
            upperBound.close();
        }
    }
}
