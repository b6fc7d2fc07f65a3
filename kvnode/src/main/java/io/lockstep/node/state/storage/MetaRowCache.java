package io.lockstep.node.state.storage;

import io.lockstep.node.base.admission.MemoryPlan;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Caches the rows of {@link ColumnFamily#META} that the apply thread reads before it changes them, such as the row of a shared
 * key. Only that thread uses it, and nothing else writes those rows.
 */
final class MetaRowCache {
    private static final long MAX_BYTES = MemoryPlan.ofThisProcess().scaled(8 << 20);

    /** The memory of a row in addition to its key and value. */
    private static final int ROW_OVERHEAD_BYTES = 128;

    /** The least recently used row is first. {@link ApplyBatch#DELETED} stands for an absent row. */
    private final Map<ByteBuffer, byte[]> rows = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    byte[] get(byte[] key, RowReader database) {
        byte[] value = rows.get(ByteBuffer.wrap(key));
        if (value == null) {
            value = Objects.requireNonNullElse(database.get(ColumnFamily.META, key), ApplyBatch.DELETED);
            rows.put(ByteBuffer.wrap(key), value);
            grow(ROW_OVERHEAD_BYTES + key.length + value.length);
        }
        return value;
    }

    /** Evicts a deleted row, because the rows of short-lived keys would otherwise fill the cache over time. */
    void written(byte[] key, byte[] value) {
        byte[] before = rows.isEmpty() ? null : rows.replace(ByteBuffer.wrap(key), value);
        if (before != null && value == ApplyBatch.DELETED) {
            rows.remove(ByteBuffer.wrap(key));
            bytes -= ROW_OVERHEAD_BYTES + key.length + before.length;
        } else if (before != null) {
            grow(value.length - before.length);
        }
    }

    private void grow(int more) {
        bytes += more;
        for (var oldest = rows.entrySet().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            Map.Entry<ByteBuffer, byte[]> row = oldest.next();
            bytes -= ROW_OVERHEAD_BYTES + row.getKey().capacity() + row.getValue().length;
        }
    }

    void clear() {
        rows.clear();
        bytes = 0;
    }
}
