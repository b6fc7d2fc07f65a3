package io.lockstep.node.storage;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free cache of the recently read or written rows of one family. Each key hashes to one slot (a place), which
 * holds the last row that was stored there. Any thread reads, and one thread writes.
 *
 * <p>Writes are numbered, and each slot remembers the last write that touched it. A cached row is valid for a snapshot
 * that includes this write, because the row has not changed since.
 */
final class RecentRows {
    /**
     * The number of slots, far more than the rows that fit into the cache. Keys that share a slot evict each other, and
     * each miss costs a database lookup of 25 µs.
     */
    private static final int PLACES = 1 << 19;

    /** The memory that a row needs in addition to its key and value: two objects and the array headers. */
    private static final int ROW_OVERHEAD_BYTES = 72;

    /** The cached value of a key that is not in the database. Compared by identity. */
    private static final byte[] ABSENT = new byte[0];

    /**
     * @param value the cached value, or null if the slot only remembers the write that last touched it
     */
    private record Row(long write, byte[] key, byte @Nullable [] value) {
        private static final byte[] NO_KEY = new byte[0];
        static final Row NONE = new Row(0, NO_KEY, null);

        /** Returns the slot's content after eviction. The key is dropped too, because it may be as large as a value. */
        Row forgotten() {
            return new Row(write, NO_KEY, null);
        }

        int bytes() {
            return value == null ? 0 : key.length + value.length + ROW_OVERHEAD_BYTES;
        }
    }

    private final long maxBytes;
    private final AtomicReferenceArray<Row> places;
    private final AtomicLong bytes = new AtomicLong();

    /** Set by any thread that evicts. Two of them may visit the same slots, which does no harm. */
    private volatile int nextToForget;

    /** Incremented by the writing thread, and read by the threads that take snapshots. */
    private volatile long writes;

    RecentRows(long maxBytes) {
        this.maxBytes = maxBytes;
        Row[] empty = new Row[PLACES];
        Arrays.fill(empty, Row.NONE);
        this.places = new AtomicReferenceArray<>(empty);
    }

    /** Returns the number of completed writes. A snapshot taken now includes all of them. */
    long writes() {
        return writes;
    }

    /**
     * Returns a row's value as of the given write.
     *
     * @param database reads the row from the snapshot of that write, on a cache miss
     */
    byte @Nullable [] get(byte[] key, long asOfWrite, Function<byte[], byte @Nullable []> database) {
        int place = placeOf(key);
        Row row = places.get(place);
        boolean comparable = row.write <= asOfWrite;
        byte[] known = comparable && Arrays.equals(row.key, key) ? row.value : null;
        if (known != null) {
            return known == ABSENT ? null : known;
        }
        byte[] value = database.apply(key);
        if (comparable && replace(place, row, new Row(row.write, key, value == null ? ABSENT : value))) {
            makeRoom();
        }
        return value;
    }

    /** Begins to record the rows of a write that has just reached the database. Only the writing thread calls this. */
    Write newWrite() {
        return new Write(writes + 1);
    }

    /** The cache updates of one write. Closing it counts the write as completed. */
    final class Write implements AutoCloseable {
        private final long number;

        private Write(long number) {
            this.number = number;
        }

        /** Caches a written row; a null value means that it was deleted. The arrays must not be modified afterwards. */
        void put(byte[] key, byte @Nullable [] value) {
            int place = placeOf(key);
            Row row = new Row(number, key, value == null ? ABSENT : value);
            while (!replace(place, places.get(place), row)) {
                // A reader has just cached a row in this slot: try again.
            }
            makeRoom();
        }

        /** Invalidates all cached rows, and those that readers are about to cache. A range deletion needs this. */
        void forgetAll() {
            Row touched = new Row(number, Row.NO_KEY, null);
            for (int place = 0; place < PLACES; place++) {
                while (!replace(place, places.get(place), touched)) {
                    // A reader has just cached a row in this slot: try again.
                }
            }
        }

        @Override
        public void close() {
            writes = number;
        }
    }

    private boolean replace(int place, Row before, Row after) {
        if (!places.compareAndSet(place, before, after)) {
            return false;
        }
        int change = after.bytes() - before.bytes();
        if (change != 0) {
            bytes.addAndGet(change);
        }
        return true;
    }

    /** Evicts rows in slot order until the cache fits its limit, continuing where the last eviction stopped. */
    private void makeRoom() {
        int first = nextToForget;
        for (int tried = 0; tried < PLACES && bytes.get() > maxBytes; tried++) {
            int place = (first + tried) % PLACES;
            Row row = places.get(place);
            if (row.value != null) {
                replace(place, row, row.forgotten());
                nextToForget = place + 1;
            }
        }
    }

    /** Hashes with FNV-1a. Keys are often binary numbers, which {@code Arrays.hashCode} would map to few slots. */
    static int placeOf(byte[] key) {
        int hash = 0x811C9DC5;
        for (byte next : key) {
            hash = (hash ^ (next & 0xFF)) * 0x01000193;
        }
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(PLACES));
    }
}
