package io.lockstep.node.state.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Tracks the key ranges that hold only tombstones, so that scans can jump over them.
 *
 * <p><b>Problem.</b> RocksDB keeps a tombstone for each deleted row until a compaction drops it, and a scan steps over
 * every one of them. In a queue, a scan for the first item steps over the tombstones of all items that were ever
 * removed.
 *
 * <p><b>Rule.</b> An {@link EmptyRange} is a range of keys without any row. After every 1,024 deletions, the writing
 * thread looks for the nearest rows before and after the key that it has just deleted. If there are enough tombstones
 * in between, it records that range. A put into a range splits it in two before the row becomes visible; once the row
 * is deleted again, the halves are joined.
 *
 * <p><b>Why it is safe.</b> A snapshot still has the rows that were deleted after it was taken. So each range records
 * the write since which it is empty, and only snapshots of that write or a later one may jump over it. These snapshots
 * have no row in the range, because every later put has split the range. Halves that are joined count as empty only
 * since the deletion that joined them.
 *
 * <p><b>Example.</b> A queue had the items q1 to q5, and all but q5 were taken, the last one by write 90:
 *
 * <pre>
 *   write 90 deletes q4   range [q1, q5) since 90   a scan from q1 jumps to q5
 *   write 91 puts q3      ranges [q1, q3) and (q3, q5) since 90
 *   write 92 deletes q3   range [q1, q5) since 92   a snapshot of write 91 does not use it, and finds q3
 * </pre>
 *
 * <p>One thread writes and looks for ranges; any thread scans.
 */
final class TombstoneRanges {
    private static final int DELETIONS_PER_SCAN = 1024;
    /** The fewest tombstones that are worth a jump. A scan steps over fewer just as quickly. */
    private static final int MIN_TOMBSTONES = 128;

    private static final int MAX_RANGES = 256;

    /** A range with longer bounds is not recorded, so that all together take at most 2 MiB. */
    private static final int MAX_BOUNDS_BYTES = 8 << 10;
    /** After this many puts into a range, its keys count as being in use again, and the range is dropped. */
    private static final int MAX_CUTS = 6;

    private static final byte[] FIRST_KEY = new byte[0];

    /**
     * A range {@code [from, to)} that contains no row.
     *
     * @param write the write since which the range is empty; older snapshots may still have rows in it
     * @param cuts how many rows that still exist have split the original range
     */
    record EmptyRange(byte[] from, byte[] to, long write, int cuts) {
        boolean holds(byte[] key) {
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }
    }

    private final RocksDB rocks;
    private final ColumnFamilyHandle family;
    private int deletionsSinceScan;
    /** The ranges in key order; no two touch. The writing thread replaces the list, and scanning threads read it. */
    private volatile List<EmptyRange> ranges = List.of();

    TombstoneRanges(RocksDB rocks, ColumnFamilyHandle family) {
        this.rocks = rocks;
        this.family = family;
    }

    /** Returns the first range that contains or follows the key, and that a snapshot of this write may jump over. */
    @Nullable
    EmptyRange next(byte[] key, long asOfWrite) {
        List<EmptyRange> all = ranges;
        for (int i = firstEndingAfter(all, key); i < all.size(); i++) {
            if (all.get(i).write <= asOfWrite) {
                return all.get(i);
            }
        }
        return null;
    }

    /** Returns the index of the first range that ends after the key. */
    private static int firstEndingAfter(List<EmptyRange> all, byte[] key) {
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(all.get(middle).to, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Splits the range that contains the key. Must be called before any reader can see the new row. */
    void beforePut(byte[] key) {
        List<EmptyRange> all = ranges;
        int place = firstEndingAfter(all, key);
        if (place == all.size() || !all.get(place).holds(key)) {
            return;
        }
        EmptyRange cut = all.get(place);
        List<EmptyRange> parts = new ArrayList<>(2);
        if (cut.cuts < MAX_CUTS) {
            byte[] next = RowReader.successor(key);
            if (!Arrays.equals(cut.from, key)) {
                parts.add(new EmptyRange(cut.from, key, cut.write, cut.cuts + 1));
            }
            if (!Arrays.equals(next, cut.to)) {
                parts.add(new EmptyRange(next, cut.to, cut.write, cut.cuts + 1));
            }
        }
        replace(place, place + 1, parts);
    }

    /**
     * @param write the number of the completed write that deleted the row
     */
    void afterDelete(byte[] key, long write) {
        join(key, write);
        if (++deletionsSinceScan >= DELETIONS_PER_SCAN) {
            deletionsSinceScan = 0;
            scanAround(key, write);
        }
    }

    /**
     * Records that all rows of {@code [from, to)} were deleted at once.
     *
     * @param write the number of the completed write that deleted them
     */
    void afterDeleteRange(byte[] from, byte[] to, long write) {
        List<EmptyRange> all = ranges;
        int first = firstEndingAfter(all, from);
        if (first > 0 && Arrays.equals(all.get(first - 1).to, from)) {
            first--;
        }
        int last = first;
        byte[] begin = from;
        byte[] end = to;
        for (; last < all.size() && Arrays.compareUnsigned(all.get(last).from, end) <= 0; last++) {
            EmptyRange joined = all.get(last);
            begin = Arrays.compareUnsigned(joined.from, begin) < 0 ? joined.from : begin;
            end = Arrays.compareUnsigned(joined.to, end) > 0 ? joined.to : end;
        }
        replace(first, last, List.of(new EmptyRange(begin, end, write, 0)));
    }

    /**
     * Joins the halves of a range when the row that split it is deleted, such as an item that was put back into a
     * queue for a while.
     */
    private void join(byte[] key, long write) {
        List<EmptyRange> all = ranges;
        int right = firstEndingAfter(all, key);
        if (right == 0 || right == all.size()) {
            return;
        }
        EmptyRange before = all.get(right - 1);
        EmptyRange after = all.get(right);
        if (Arrays.equals(before.to, key) && Arrays.equals(after.from, RowReader.successor(key))) {
            int cuts = Math.max(0, Math.min(before.cuts, after.cuts) - 1);
            replace(right - 1, right + 1, List.of(new EmptyRange(before.from, after.to, write, cuts)));
        }
    }

    private void scanAround(byte[] key, long write) {
        List<EmptyRange> all = ranges;
        int last = firstEndingAfter(all, key);
        if (last < all.size() && all.get(last).holds(key)) {
            return;
        }
        try {
            PerfContext passed = rocks.getPerfContext();
            passed.reset();
            int first = last;
            byte[] from = key;
            byte[] rowBefore = before(from, all, first);
            while (rowBefore == null && first > 0) {
                from = all.get(--first).from;
                rowBefore = before(from, all, first);
            }
            byte[] to = key;
            byte[] rowAfter = after(to, all, last);
            while (rowAfter == null && last < all.size()) {
                to = all.get(last++).to;
                rowAfter = after(to, all, last);
            }
            if (first < last || passed.getInternalDeleteSkippedCount() >= MIN_TOMBSTONES) {
                EmptyRange found = new EmptyRange(
                        rowBefore == null ? FIRST_KEY : RowReader.successor(rowBefore),
                        rowAfter == null ? RowReader.successor(to) : rowAfter,
                        write,
                        0);
                replace(first, last, List.of(found));
            }
        } catch (RocksDBException e) {
            throw new StorageException("cannot read the state database: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the last row at or before the key. The search stops at the end of the preceding range, which has the
     * index {@code place - 1}.
     */
    private byte @Nullable [] before(byte[] key, List<EmptyRange> all, int place) throws RocksDBException {
        try (ReadOptions how = new ReadOptions();
                Slice bound = new Slice(place == 0 ? FIRST_KEY : all.get(place - 1).to);
                RocksIterator rows = rocks.newIterator(family, how.setIterateLowerBound(bound))) {
            rows.seekForPrev(key);
            return keyOf(rows);
        }
    }

    /** Returns the first row at or after the key, searching no further than the range at index {@code place}. */
    private byte @Nullable [] after(byte[] key, List<EmptyRange> all, int place) throws RocksDBException {
        if (place == all.size()) {
            try (RocksIterator rows = rocks.newIterator(family)) {
                rows.seek(key);
                return keyOf(rows);
            }
        }
        try (ReadOptions how = new ReadOptions();
                Slice bound = new Slice(all.get(place).from);
                RocksIterator rows = rocks.newIterator(family, how.setIterateUpperBound(bound))) {
            rows.seek(key);
            return keyOf(rows);
        }
    }

    private static byte @Nullable [] keyOf(RocksIterator rows) throws RocksDBException {
        if (rows.isValid()) {
            return rows.key();
        }
        rows.status();
        return null;
    }

    private void replace(int from, int to, List<EmptyRange> by) {
        List<EmptyRange> next = new ArrayList<>(ranges);
        next.subList(from, to).clear();
        next.addAll(from, by);
        next.removeIf(range -> range.from.length + range.to.length > MAX_BOUNDS_BYTES);
        if (next.size() > MAX_RANGES) {
            next.remove(oldest(next));
        }
        ranges = next;
    }

    /** Returns the index of the oldest range, whose tombstones RocksDB has most likely dropped by now. */
    private static int oldest(List<EmptyRange> all) {
        int oldest = 0;
        for (int i = 1; i < all.size(); i++) {
            oldest = all.get(i).write < all.get(oldest).write ? i : oldest;
        }
        return oldest;
    }
}
