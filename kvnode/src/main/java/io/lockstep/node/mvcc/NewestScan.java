package io.lockstep.node.mvcc;

import io.lockstep.node.storage.Cursor;
import io.lockstep.node.storage.Family;
import io.lockstep.node.storage.Reader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The newest revision: what the family of current versions holds, as it stands. */
final class NewestScan implements KeyValueScan {
    /** Holds all that precedes the value, unless the key is unusually long. */
    private static final int HEAD_BYTES = 512;

    private final Cursor current;
    private boolean started;
    private byte @Nullable [] head;

    NewestScan(Reader reader, KeyRange range) {
        this.current = reader.cursor(Family.CURRENT, range.start(), range.end());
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
    public byte[] encoded() {
        return current.value();
    }

    /** RocksDB reads the value with its row's block in any case. But it need not be copied to the heap, unless a lease follows it. */
    @Override
    public byte[] encodedWithoutValue() {
        if (head == null) {
            head = new byte[HEAD_BYTES];
        }
        int size = current.copyValue(head);
        if (size <= HEAD_BYTES) {
            return StoredKeyValue.of(Arrays.copyOf(head, size))
                    .encodedWithoutValue()
                    .toByteArray();
        }
        int beforeValue = StoredKeyValue.bytesBeforeLastValue(head, size);
        return beforeValue < 0 ? KeyValueScan.super.encodedWithoutValue() : Arrays.copyOf(head, beforeValue);
    }

    @Override
    public void close() {
        current.close();
    }
}
