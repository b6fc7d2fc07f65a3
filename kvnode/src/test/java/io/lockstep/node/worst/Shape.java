package io.lockstep.node.worst;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.api.PutRequest;
import java.util.Arrays;
import java.util.SplittableRandom;

/** The extremes of stored data. Keys differ only at their end, so that no index can shorten them. */
enum Shape {
    TINY(6, 0),
    /** The largest values that are stored with their keys. */
    INLINE_VALUES(6, (32 << 10) - 1),
    HUGE_VALUES(6, Sizes.REQUEST_BYTES),
    LONG_KEYS(16 << 10, 0),
    /** The longest keys that a client may put. */
    HUGE_KEYS(64 << 10, 0);

    final int keyBytes;
    final int valueBytes;

    Shape(int keyBytes, int valueBytes) {
        this.keyBytes = keyBytes;
        this.valueBytes = valueBytes;
    }

    /** Keys have the prefix "k", and sort by their number. */
    ByteString key(int number) {
        byte[] key = new byte[keyBytes];
        Arrays.fill(key, (byte) 'k');
        for (int digit = 0; digit < 4; digit++) {
            key[keyBytes - 1 - digit] = (byte) ('0' + ((number >> (6 * digit)) & 63));
        }
        return UnsafeByteOperations.unsafeWrap(key);
    }

    /** Values can't be compressed. */
    ByteString value(int number) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(number).nextBytes(value);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    PutRequest.Builder put(int number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(value(number));
    }

    /** How many pairs fit into a message of this size; at least one. */
    int countIn(int bytes) {
        return Math.max(1, bytes / (keyBytes + valueBytes + 14));
    }

    /** How many pairs fit into the bound of a command that counts each key so many times, plus an overhead. */
    int countInBound(int keyCopies, int overheadBytes) {
        return Sizes.BOUND_BYTES / (keyCopies * keyBytes + valueBytes + overheadBytes);
    }

    /** Nearly the most pairs that an ordinary deletion accepts. */
    int deletable() {
        return countInBound(4, 240);
    }

    /** How many pairs would fill the heap, as objects. */
    int beyondHeap() {
        return (int) (Runtime.getRuntime().maxMemory() / (keyBytes + valueBytes + 150));
    }
}
