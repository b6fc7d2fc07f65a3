package io.lockstep.node.state.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A forward iterator over rows. One thread uses it at a time, and must close it before closing its source. */
public interface Cursor extends AutoCloseable {
    boolean valid();

    /** Returns the row's key. The cursor must be {@link #valid}. */
    byte[] key();

    /** Returns the row's value. The cursor must be {@link #valid}. */
    byte[] value();

    /** Returns at most the first {@code bytes} bytes of the value. An implementation may avoid copying the rest. */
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

    /**
     * Copies as much of the value as fits into the rest of the buffer, and returns the size of the whole value. The
     * buffer's position and limit are undefined afterwards.
     */
    default int copyValue(ByteBuffer target) {
        byte[] value = value();
        target.put(value, 0, Math.min(value.length, target.remaining()));
        return value.length;
    }

    void next();

    /** Moves to the first row at or after the key, which must not lie before the cursor's lower bound. */
    void seek(byte[] key);

    @Override
    void close();
}
