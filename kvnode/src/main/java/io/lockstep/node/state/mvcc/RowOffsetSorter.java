package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.ResponseSpillFile.Section;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Sorts the locations of rows in a file by a number, such as their modRevision. A row costs 16 bytes, so millions fit
 * into memory. The sort is stable. Once there are twice as many rows as wanted, the surplus is dropped.
 */
final class RowOffsetSorter {
    private static final int LENGTH_BITS = 30;
    private static final int FIRST_ROWS = 1024;

    private final long wanted;
    private long[] numbers = new long[FIRST_ROWS];
    /**
     * Each row's offset in the high bits and its length in the low bits, so that these values sort in arrival order.
     */
    private long[] places = new long[FIRST_ROWS];

    private int size;
    /** Rows whose sort number is at least this value can't be in the result. Set when surplus rows are dropped. */
    private long bound = Long.MAX_VALUE;

    RowOffsetSorter(long wanted) {
        this.wanted = wanted;
    }

    boolean wants(long number) {
        return number < bound;
    }

    /** Adds a row, and returns by how many bytes the arrays grew. */
    long add(long number, long from, long to) {
        long before = numbers.length;
        if (size == numbers.length) {
            if (size / 2 >= wanted) {
                sort();
                size = (int) wanted;
                bound = numbers[size - 1];
                if (number >= bound) {
                    return 0;
                }
            } else {
                int more = Math.addExact(size, size / 2);
                numbers = Arrays.copyOf(numbers, more);
                places = Arrays.copyOf(places, more);
            }
        }
        numbers[size] = number;
        places[size] = from << LENGTH_BITS | (to - from);
        size++;
        return 2L * Long.BYTES * (numbers.length - before);
    }

    /** Passes the wanted rows to the consumer, in sorted order. */
    void forEach(Consumer<Section> row) {
        sort();
        for (int i = 0; i < Math.min(size, wanted); i++) {
            long from = places[i] >>> LENGTH_BITS;
            row.accept(new Section(from, from + (places[i] & ((1L << LENGTH_BITS) - 1))));
        }
    }

    /** Sorts both arrays together with heapsort, which needs no extra memory. */
    private void sort() {
        for (int i = size / 2 - 1; i >= 0; i--) {
            sink(i, size);
        }
        for (int end = size - 1; end > 0; end--) {
            swap(0, end);
            sink(0, end);
        }
    }

    private void sink(int root, int end) {
        int parent = root;
        while (2 * parent + 1 < end) {
            int child = 2 * parent + 1;
            if (child + 1 < end && isBefore(child, child + 1)) {
                child++;
            }
            if (!isBefore(parent, child)) {
                return;
            }
            swap(parent, child);
            parent = child;
        }
    }

    private boolean isBefore(int a, int b) {
        return numbers[a] != numbers[b] ? numbers[a] < numbers[b] : places[a] < places[b];
    }

    private void swap(int a, int b) {
        long number = numbers[a];
        numbers[a] = numbers[b];
        numbers[b] = number;
        long place = places[a];
        places[a] = places[b];
        places[b] = place;
    }
}
