package io.lockstep.node.storage;

import java.util.Arrays;

/** A forward walk over rows. One thread at a time; to be closed before what it reads from. */
public interface Cursor extends AutoCloseable {
    boolean valid();

    /** The row's key; only while {@link #valid}. */
    byte[] key();

    /** The row's value; only while {@link #valid}. */
    byte[] value();

    /** The first bytes of the value, or all if it has fewer: who needs no more does not have the rest copied. */
    default byte[] valueHead(int bytes) {
        byte[] value = value();
        return value.length <= bytes ? value : Arrays.copyOf(value, bytes);
    }

    /** Copies as much of the value as fits into the array, and returns the size of the whole value. */
    default int copyValue(byte[] target) {
        byte[] value = value();
        System.arraycopy(value, 0, target, 0, Math.min(value.length, target.length));
        return value.length;
    }

    void next();

    /** Moves to the first row at or after the key, which must not lie before the cursor's lower bound. */
    void seek(byte[] key);

    @Override
    void close();
}
