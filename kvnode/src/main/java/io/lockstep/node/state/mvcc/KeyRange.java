package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.storage.RowReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a request selects, by etcd's rules for key and range_end. An empty end selects the single key, and an
 * end of one zero byte selects all keys from the key on. Any other end is exclusive; if it is not after the key, the
 * range is empty.
 *
 * @param end the exclusive end, or null if the range is unbounded
 */
public record KeyRange(byte[] start, byte @Nullable [] end, boolean single) {
    private static final byte[] NOTHING = new byte[0];

    public static KeyRange of(ByteString key, ByteString rangeEnd) {
        byte[] start = key.toByteArray();
        if (rangeEnd.isEmpty()) {
            return new KeyRange(start, NOTHING, true);
        }
        if (rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0) {
            return new KeyRange(start, null, false);
        }
        return new KeyRange(start, rangeEnd.toByteArray(), false);
    }

    /** Returns whether the key is in this range. Must not be called for a single key. */
    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(start, key) <= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
    }

    /** Returns the exclusive end, also for a single key; null if the range is unbounded. */
    public byte @Nullable [] upperBound() {
        return single ? RowReader.successor(start) : end;
    }

    boolean isEmpty() {
        return !single && end != null && Arrays.compareUnsigned(end, start) <= 0;
    }

    /** Whether some key is in both ranges. */
    public boolean overlaps(KeyRange other) {
        byte[] first = Arrays.compareUnsigned(start, other.start) < 0 ? other.start : start;
        return includes(first) && other.includes(first);
    }

    private boolean includes(byte[] key) {
        return single ? Arrays.equals(start, key) : contains(key);
    }
}
