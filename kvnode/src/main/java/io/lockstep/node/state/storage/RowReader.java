package io.lockstep.node.state.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A source of rows: a snapshot, the live database, or a batch overlaid on it. */
public interface RowReader {
    /** Returns the value, or null if the row is absent. The caller must not modify the array. */
    byte @Nullable [] get(ColumnFamily family, byte[] key);

    /** Returns a row of {@link ColumnFamily#META} that is read often, and that only the apply thread changes. */
    default byte @Nullable [] getFrequent(byte[] key) {
        return get(ColumnFamily.META, key);
    }

    /**
     * Opens a cursor at the first row of {@code [from, to)}, in unsigned order. A null {@code to} means no upper bound.
     */
    Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to);

    /** Returns the smallest key that sorts after the given one: the exclusive end of a range that ends with it. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
