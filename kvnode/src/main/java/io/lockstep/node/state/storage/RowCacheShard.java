package io.lockstep.node.state.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One shard of {@link RowCache}. Rows are copied into a ring buffer, where new ones overwrite the oldest. A key that
 * is written again keeps its space if the value fits. So there is no object for each row, which the garbage collector
 * would have to move. The array starts small, and is replaced by a larger one when it is full. It does not grow if
 * nearly all its rows have been deleted, or a short queue would eventually fill the largest array.
 *
 * <p>A key hashes to a bucket, which points to a few rows and remembers the last write that touched it. Its rows are
 * valid for a snapshot that includes this write, because none of them has changed since.
 *
 * <p>Synchronized: the apply thread writes, and any thread reads and caches what it has read.
 */
final class RowCacheShard {
    /** The cached value of a key that is not in the database. Compared by identity. */
    static final byte[] ABSENT = new byte[0];

    private static final int FIRST_BYTES = 4 << 10;
    private static final int GROWTH = 4;
    /** A full array grows if live rows occupy more than 1/MIN_LIVE_PART of it. */
    private static final int MIN_LIVE_PART = 4;

    private static final int WAYS = 4;
    private static final int BYTES_A_BUCKET = 256;

    /** A row starts with the key's size, the space for the value, and the value's size or -1. */
    private static final int HEAD_BYTES = 3 * Integer.BYTES;

    /** Extra space, because a value grows a little when its revision and version do. */
    private static final int SPARE_BYTES = 4;

    /** A pointer has 16 bits of the key's hash, and the row's position. 0 points to nothing. */
    private static final int POSITION_BITS = 48;

    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;

    private final int maxBytes;
    private byte[] bytes = new byte[0];
    private ByteBuffer heads = ByteBuffer.wrap(bytes);
    private long[] pointers = new long[WAYS];
    private long[] lastWrites = new long[1];
    private long newestWrite;

    /** The position of the next row. Positions only rise; a row is intact until the ring buffer wraps around to it. */
    private long next;

    RowCacheShard(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns a copy of the value as of a write, {@link #ABSENT}, or null if it is not known. */
    synchronized byte @Nullable [] find(byte[] key, long hash, long asOfWrite) {
        int way = lastWrites[bucketOf(hash)] <= asOfWrite ? wayOf(key, hash) : -1;
        if (way < 0) {
            return null;
        }
        int row = offsetOf(pointers[way]);
        int size = heads.getInt(row + 2 * Integer.BYTES);
        int from = row + HEAD_BYTES + key.length;
        return size < 0 ? ABSENT : Arrays.copyOfRange(bytes, from, from + size);
    }

    /** Caches what a reader has found as of a write, unless a later write may have changed it. */
    synchronized void read(byte[] key, long hash, byte @Nullable [] value, long asOfWrite) {
        if (lastWrites[bucketOf(hash)] <= asOfWrite) {
            store(key, hash, value);
        }
    }

    synchronized void written(byte[] key, long hash, byte @Nullable [] value, long write) {
        newestWrite = write;
        lastWrites[bucketOf(hash)] = write;
        store(key, hash, value);
    }

    /** Drops all rows, and refuses those that readers have found before this write. */
    synchronized void forgetAll(long write) {
        newestWrite = write;
        Arrays.fill(pointers, 0);
        Arrays.fill(lastWrites, write);
    }

    private void store(byte[] key, long hash, byte @Nullable [] value) {
        int size = value == null ? 0 : value.length;
        int way = wayOf(key, hash);
        int row = way < 0 ? -1 : offsetOf(pointers[way]);
        if (row < 0 || size > heads.getInt(row + Integer.BYTES)) {
            if (way >= 0) {
                pointers[way] = 0;
            }
            row = add(key, hash, size + SPARE_BYTES);
        }
        if (row >= 0) {
            heads.putInt(row + 2 * Integer.BYTES, value == null ? -1 : size);
            System.arraycopy(value == null ? ABSENT : value, 0, bytes, row + HEAD_BYTES + key.length, size);
        }
    }

    /** Returns the offset of a new row, or -1 if it would evict too many others. */
    private int add(byte[] key, long hash, int space) {
        int size = HEAD_BYTES + key.length + space;
        if (size > maxBytes / 4) {
            return -1;
        }
        while (bytes.length < maxBytes && isTooSmallFor(size)) {
            replaceArrays((int) Math.min(maxBytes, Math.max(FIRST_BYTES, (long) GROWTH * bytes.length)));
        }
        if (next > POSITION_MASK - 2L * maxBytes) {
            replaceArrays(bytes.length);
        }
        int left = bytes.length - offsetOf(next);
        next += size > left ? left : 0;
        int row = offsetOf(next);
        pointers[oldestWayOf(hash)] = (hash << POSITION_BITS) | next;
        next += size;
        heads.putInt(row, key.length).putInt(row + Integer.BYTES, space);
        System.arraycopy(key, 0, bytes, row + HEAD_BYTES, key.length);
        return row;
    }

    /**
     * Whether the array should grow. It counts the live rows only when the next row would reach the end of the array.
     */
    private boolean isTooSmallFor(int size) {
        return size > bytes.length
                || (offsetOf(next) + size >= bytes.length && liveBytes() > bytes.length / MIN_LIVE_PART);
    }

    private int liveBytes() {
        int live = 0;
        for (long pointer : pointers) {
            if (pointer != 0 && (pointer & POSITION_MASK) >= next - bytes.length) {
                int row = offsetOf(pointer);
                int size = heads.getInt(row + 2 * Integer.BYTES);
                live += size < 0 ? 0 : HEAD_BYTES + heads.getInt(row) + size;
            }
        }
        return live;
    }

    private void replaceArrays(int size) {
        int buckets = Integer.highestOneBit(Math.max(1, size / BYTES_A_BUCKET));
        bytes = new byte[size];
        heads = ByteBuffer.wrap(bytes);
        pointers = new long[WAYS * buckets];
        lastWrites = new long[buckets];
        next = size;
        forgetAll(newestWrite);
    }

    private int bucketOf(long hash) {
        return (int) (hash >>> (Long.SIZE - POSITION_BITS)) & (lastWrites.length - 1);
    }

    private int offsetOf(long pointer) {
        return (int) ((pointer & POSITION_MASK) % bytes.length);
    }

    private int wayOf(byte[] key, long hash) {
        int first = WAYS * bucketOf(hash);
        for (int way = first; way < first + WAYS; way++) {
            long position = pointers[way] ^ (hash << POSITION_BITS);
            if (pointers[way] != 0 && position >= next - bytes.length && position < next) {
                int from = offsetOf(position) + HEAD_BYTES;
                if (Arrays.equals(bytes, from, from + heads.getInt(from - HEAD_BYTES), key, 0, key.length)) {
                    return way;
                }
            }
        }
        return -1;
    }

    private int oldestWayOf(long hash) {
        int first = WAYS * bucketOf(hash);
        int oldest = first;
        for (int way = first + 1; way < first + WAYS; way++) {
            oldest = (pointers[way] & POSITION_MASK) < (pointers[oldest] & POSITION_MASK) ? way : oldest;
        }
        return oldest;
    }
}
