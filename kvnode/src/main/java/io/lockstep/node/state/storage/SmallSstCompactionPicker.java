package io.lockstep.node.state.storage;

import io.lockstep.node.base.admission.MemoryPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Picks small SST files (tables) of a column family to compact into one, which is called a join. It has no state, and
 * does no I/O.
 *
 * <p><b>Problem.</b> Each flush leaves a table, however small. If it overlaps no other, as with history or rising keys,
 * RocksDB moves it down as it is. So the number of tables would grow with time.
 *
 * <p><b>Rule.</b> Neighbours in a level are joined if none of them is larger than the others together. A row's table
 * thus at least doubles with each rewrite, so the cost depends on how much was written, not on the size of the store.
 * Flushed tables go to the last level early if they overlap little.
 *
 * <p><b>Example.</b> A level has a table of 50 MiB, then eight of 1 MiB. The eight become one, and the first stays.
 */
final class SmallSstCompactionPicker {
    /** Bounds the time, the disk space and the index in memory of a join, which can't be cancelled. */
    private static final long MOST_BYTES = MemoryPlan.ofThisProcess().reduced(96 << 20);

    private static final int MOST_TABLES = 256;

    /** A join of this size costs no more than a few syncs. It needs only {@link #FEW} tables, of any proportions. */
    private static final long TINY_BYTES = 256 << 10;

    private static final int FEW = 4;
    private static final int MANY = 8;

    /** Larger flushes are left to RocksDB, which is tuned for them. */
    private static final long MOST_FLUSHED_BYTES = 4 << 20;

    @SuppressWarnings("ArrayRecordComponent") // the keys come from RocksDB as arrays, and tables are never compared
    record Table(String name, long bytes, byte[] firstKey, byte[] lastKey) {}

    record Join(List<Table> tables, int toLevel) {
        long bytes() {
            return bytesOf(tables);
        }
    }

    private SmallSstCompactionPicker() {}

    /** @param levels the flushed tables, and then the tables of each lower level in the order of their keys */
    static Optional<Join> next(List<List<Table>> levels) {
        for (int level = 1; level < levels.size(); level++) {
            List<Table> tables = levels.get(level);
            for (int first = 0; first < tables.size(); first++) {
                int count = joinable(tables.subList(first, Math.min(tables.size(), first + MOST_TABLES)));
                if (count > 0) {
                    return Optional.of(new Join(tables.subList(first, first + count), level));
                }
            }
        }
        return ofFlushed(levels);
    }

    /** Returns how many of the first tables are worth a join. */
    private static int joinable(List<Table> tables) {
        int best = 0;
        long bytes = 0;
        long largest = 0;
        for (int count = 1; count <= tables.size() && bytes <= MOST_BYTES; count++) {
            long size = tables.get(count - 1).bytes();
            bytes += size;
            largest = Math.max(largest, size);
            boolean doubles = count >= MANY && 2 * largest <= bytes && bytes <= MOST_BYTES;
            if (doubles || (count >= FEW && bytes <= TINY_BYTES)) {
                best = count;
            }
        }
        return best;
    }

    private static Optional<Join> ofFlushed(List<List<Table>> levels) {
        List<Table> tables = new ArrayList<>(levels.get(0));
        long flushed = bytesOf(tables);
        if (tables.size() < FEW || flushed > MOST_FLUSHED_BYTES) {
            return Optional.empty();
        }
        for (List<Table> level : levels.subList(1, levels.size())) {
            tables.addAll(overlapped(level, tables));
        }
        return Optional.of(new Join(tables, levels.size() - 1))
                .filter(join -> join.bytes() <= TINY_BYTES + FEW * flushed);
    }

    private static List<Table> overlapped(List<Table> level, List<Table> above) {
        Comparator<byte[]> order = Arrays::compareUnsigned;
        byte[] first = above.stream().map(Table::firstKey).min(order).orElseThrow();
        byte[] last = above.stream().map(Table::lastKey).max(order).orElseThrow();
        return level.stream()
                .filter(table ->
                        order.compare(table.firstKey(), last) <= 0 && order.compare(table.lastKey(), first) >= 0)
                .toList();
    }

    private static long bytesOf(List<Table> tables) {
        return tables.stream().mapToLong(Table::bytes).sum();
    }
}
