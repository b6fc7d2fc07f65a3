package io.lockstep.node.serve.expiry;

/**
 * Sorts lease ids by the remaining time of their leases, and breaks ties by id. It uses heapsort, which needs no
 * additional memory.
 */
final class LeaseOrder {
    private final long[] ids;
    private final long[] remainingNanos;

    private LeaseOrder(long[] ids, long[] remainingNanos) {
        this.ids = ids;
        this.remainingNanos = remainingNanos;
    }

    /** Sorts both arrays, which have the same lease at the same index. */
    static void sort(long[] ids, long[] remainingNanos) {
        LeaseOrder order = new LeaseOrder(ids, remainingNanos);
        for (int parent = ids.length / 2 - 1; parent >= 0; parent--) {
            order.siftDown(parent, ids.length);
        }
        for (int last = ids.length - 1; last > 0; last--) {
            order.swap(0, last);
            order.siftDown(0, last);
        }
    }

    private void siftDown(int from, int length) {
        int parent = from;
        while (parent < length / 2) {
            int left = 2 * parent + 1;
            int child = left + 1 < length && isBefore(left, left + 1) ? left + 1 : left;
            if (!isBefore(parent, child)) {
                return;
            }
            swap(parent, child);
            parent = child;
        }
    }

    private boolean isBefore(int one, int other) {
        return remainingNanos[one] == remainingNanos[other]
                ? ids[one] < ids[other]
                : remainingNanos[one] < remainingNanos[other];
    }

    private void swap(int one, int other) {
        swap(ids, one, other);
        swap(remainingNanos, one, other);
    }

    private static void swap(long[] numbers, int one, int other) {
        long kept = numbers[one];
        numbers[one] = numbers[other];
        numbers[other] = kept;
    }
}
