package io.lockstep.node.storage;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rows of one family that were read or written lately, so that a key in use is not looked up in the database each time. Each key has one
 * place, which it shares with others; the last one there stays, until room is needed. Any thread reads, one writes, nobody waits.
 *
 * <p>Writes are numbered, and each place knows the last one that touched it. A row is good for a snapshot if that write is part of it: then
 * neither the snapshot nor the row lacks a change of the other.
 */
final class RecentRows {
    /** Many for each row that fits: two keys of one place drive each other out, and a look into the database takes 25 µs. */
    private static final int PLACES = 1 << 19;

    /** What a row costs beside its key and value: two objects, headers of arrays. */
    private static final int ROW_OVERHEAD_BYTES = 72;

    /** Of a key that the database does not have. Compared by identity. */
    private static final byte[] ABSENT = new byte[0];

    /** @param value null: not kept, but the place was touched */
    private record Row(long write, byte[] key, byte @Nullable [] value) {
        private static final byte[] NO_KEY = new byte[0];
        static final Row NONE = new Row(0, NO_KEY, null);

        /** Not even its key is held: it may be as large as a value. */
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
    private final AtomicInteger nextToForget = new AtomicInteger();

    /** The writer counts, whoever takes a snapshot reads. */
    private volatile long writes;

    RecentRows(long maxBytes) {
        this.maxBytes = maxBytes;
        Row[] empty = new Row[PLACES];
        Arrays.fill(empty, Row.NONE);
        this.places = new AtomicReferenceArray<>(empty);
    }

    /** How many writes there were: a snapshot that is taken now has them all. */
    long writes() {
        return writes;
    }

    /**
     * The row as it was after so many writes.
     *
     * @param database tells it of the same snapshot, if it is not here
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

    /** The writer's: tells of rows that it has just written. */
    Write newWrite() {
        return new Write(writes + 1);
    }

    /** Once closed, snapshots are known to have it. */
    final class Write implements AutoCloseable {
        private final long number;

        private Write(long number) {
            this.number = number;
        }

        /** @param value null: the row was deleted. The arrays must not change from here on */
        void put(byte[] key, byte @Nullable [] value) {
            int place = placeOf(key);
            Row row = new Row(number, key, value == null ? ABSENT : value);
            while (!replace(place, places.get(place), row)) {
                // A reader has added what it read.
            }
            makeRoom();
        }

        /** Rows were deleted that nobody has listed: none that is kept here counts any more, and none that is being read. */
        void forgetAll() {
            Row touched = new Row(number, Row.NO_KEY, null);
            for (int place = 0; place < PLACES; place++) {
                while (!replace(place, places.get(place), touched)) {
                    // A reader has added what it read.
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

    /** Forgets rows place by place while there are too many, going on where it stopped last time. */
    private void makeRoom() {
        for (int tried = 0; tried < PLACES && bytes.get() > maxBytes; tried++) {
            int place = Math.floorMod(nextToForget.getAndIncrement(), PLACES);
            Row row = places.get(place);
            if (row.value != null) {
                replace(place, row, row.forgotten());
            }
        }
    }

    /** FNV-1a: binary numbers, as keys often are, would meet in few places by the hash of Arrays. */
    static int placeOf(byte[] key) {
        int hash = 0x811C9DC5;
        for (byte next : key) {
            hash = (hash ^ (next & 0xFF)) * 0x01000193;
        }
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(PLACES));
    }
}
