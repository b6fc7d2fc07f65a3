package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Scans a range at the newest revision, directly from the column family of current versions. */
final class LatestRevisionScan implements KeyValueScan {
    /** Enough bytes for all fields that precede the value, unless the key is unusually long. */
    private static final int HEAD_BYTES = 512;

    private final RowReader reader;
    private final Cursor current;
    private boolean started;
    private byte @Nullable [] head;

    LatestRevisionScan(RowReader reader, KeyRange range) {
        this.reader = reader;
        this.current = reader.cursor(ColumnFamily.CURRENT, range.start(), range.end());
    }

    @Override
    public boolean advance() {
        if (started) {
            current.next();
        }
        started = true;
        return current.valid();
    }

    @Override
    public byte[] row() {
        return current.value();
    }

    @Override
    public byte[] encoded() {
        return LargeValues.whole(reader, row());
    }

    @Override
    public void copyTo(PairBuffer pairs) {
        if (!pairs.tryCopy(current)) {
            pairs.add(encoded());
        }
    }

    /** Copies only the fields before a large value to the heap. */
    @Override
    public byte[] encodedKeyOnly() {
        if (head == null) {
            head = new byte[HEAD_BYTES];
        }
        int size = current.copyValue(head);
        if (size <= HEAD_BYTES) {
            return StoredKeyValue.of(Arrays.copyOf(head, size)).encodedKeyOnly();
        }
        int beforeValue = StoredKeyValue.bytesBeforeValue(head);
        return beforeValue < 0 ? KeyValueScan.super.encodedKeyOnly() : Arrays.copyOf(head, beforeValue);
    }

    @Override
    public void close() {
        current.close();
    }
}
