package io.lockstep.node.serve.expiry;

import io.lockstep.node.state.lease.Lease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;

/**
 * A priority queue of leases, ordered by the time at which each lease is next checked for expiry. A lease can also be
 * looked up by its id.
 *
 * <p>Every member keeps all leases in memory, so this class stores them in primitive arrays. A lease then takes about
 * 64 bytes, whereas objects would take about 220 bytes. The arrays are split into pages, so that the queue can grow
 * without copying any lease.
 *
 * <p>The index of a lease in the arrays is its <i>slot</i>, a number from 0 to {@code size() - 1}. A binary heap and a
 * chained hash table refer to leases by slot. When a lease is removed, the lease in the last slot moves into the freed
 * slot. No other operation changes the slot of a lease.
 *
 * <p>This class is not thread-safe.
 */
final class LeaseQueue {
    static final int ABSENT = -1;

    private static final int PAGE_SLOTS = 256;

    private static final int ID = 0;
    private static final int TTL = 1;
    private static final int GRANT = 2;
    private static final int RENEWALS = 3;
    private static final int BEGUN = 4;
    private static final int CHECK = 5;
    private static final int NUMBERS = 6;

    /** The next slot of the same bucket. */
    private static final int NEXT = 0;
    /** The slot's position in the heap. */
    private static final int POSITION = 1;
    /** The heap itself: the slot at this position. */
    private static final int HEAP = 2;

    private static final int LINKS = 3;

    /** Clients choose ids, and must not be able to choose colliding ones. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private final List<long[]> numbers = new ArrayList<>();
    private final List<int[]> links = new ArrayList<>();
    private int[] buckets = {ABSENT};
    private int size;

    int size() {
        return size;
    }

    /** Returns the lease's slot, or {@link #ABSENT}. */
    int find(long id) {
        int slot = buckets[bucketOf(id)];
        while (slot != ABSENT && number(slot, ID) != id) {
            slot = link(slot, NEXT);
        }
        return slot;
    }

    /** Returns the slot that is checked next. The queue must not be empty. */
    int first() {
        return link(0, HEAP);
    }

    /** Visits the slots that are checked next, in that order. */
    void forEachFirst(int most, IntConsumer visitor) {
        PriorityQueue<Integer> candidates = new PriorityQueue<>(this::compare);
        if (size > 0) {
            candidates.add(first());
        }
        for (int visited = 0; visited < most && !candidates.isEmpty(); visited++) {
            int slot = candidates.remove();
            visitor.accept(slot);
            int left = 2 * link(slot, POSITION) + 1;
            for (int child = left; child < Math.min(left + 2, size); child++) {
                candidates.add(link(child, HEAP));
            }
        }
    }

    Lease lease(int slot) {
        return new Lease(number(slot, ID), number(slot, TTL), number(slot, GRANT), number(slot, RENEWALS));
    }

    long ttlSeconds(int slot) {
        return number(slot, TTL);
    }

    long begunNanos(int slot) {
        return number(slot, BEGUN);
    }

    long checkNanos(int slot) {
        return number(slot, CHECK);
    }

    /** Adds a lease whose id is absent. */
    void add(Lease lease, long begunNanos, long checkNanos) {
        if (size == numbers.size() * PAGE_SLOTS) {
            numbers.add(new long[PAGE_SLOTS * NUMBERS]);
            links.add(new int[PAGE_SLOTS * LINKS]);
        }
        if (size == buckets.length) {
            rehash(2 * size);
        }
        int slot = size++;
        setNumber(slot, ID, lease.id());
        update(slot, lease, begunNanos);
        chain(slot);
        place(slot, size - 1);
        reschedule(slot, checkNanos);
    }

    /** Replaces a lease with one of the same id, which keeps its place in the queue. */
    void update(int slot, Lease lease, long begunNanos) {
        setNumber(slot, TTL, lease.ttlSeconds());
        setNumber(slot, GRANT, lease.grant());
        setNumber(slot, RENEWALS, lease.renewals());
        setNumber(slot, BEGUN, begunNanos);
    }

    void reschedule(int slot, long checkNanos) {
        setNumber(slot, CHECK, checkNanos);
        sift(slot, link(slot, POSITION));
    }

    void remove(int slot) {
        int last = --size;
        unchain(slot);
        if (link(slot, POSITION) != last) {
            sift(link(last, HEAP), link(slot, POSITION));
        }
        if (slot != last) {
            move(last, slot);
        }
        if (size <= (numbers.size() - 2) * PAGE_SLOTS) {
            numbers.remove(numbers.size() - 1);
            links.remove(links.size() - 1);
        }
        if (size < buckets.length / 4) {
            rehash(buckets.length / 2);
        }
    }

    private void move(int from, int to) {
        unchain(from);
        for (int field = 0; field < NUMBERS; field++) {
            setNumber(to, field, number(from, field));
        }
        chain(to);
        place(to, link(from, POSITION));
    }

    /** Puts a slot into a free position of the heap, and moves it up or down until the heap is in order. */
    private void sift(int slot, int free) {
        int position = free;
        while (position > 0 && compare(slot, link((position - 1) / 2, HEAP)) < 0) {
            place(link((position - 1) / 2, HEAP), position);
            position = (position - 1) / 2;
        }
        while (position < size / 2) {
            int left = 2 * position + 1;
            int child = left + 1 < size && compare(link(left + 1, HEAP), link(left, HEAP)) < 0 ? left + 1 : left;
            if (compare(slot, link(child, HEAP)) < 0) {
                break;
            }
            place(link(child, HEAP), position);
            position = child;
        }
        place(slot, position);
    }

    private void place(int slot, int position) {
        setLink(position, HEAP, slot);
        setLink(slot, POSITION, position);
    }

    /** Compares the difference of the times, because the monotonic clock may overflow. */
    private int compare(int one, int other) {
        long later = number(one, CHECK) - number(other, CHECK);
        return later != 0 ? Long.signum(later) : Long.compare(number(one, ID), number(other, ID));
    }

    private void rehash(int length) {
        buckets = new int[length];
        Arrays.fill(buckets, ABSENT);
        for (int slot = 0; slot < size; slot++) {
            chain(slot);
        }
    }

    private void chain(int slot) {
        int bucket = bucketOf(number(slot, ID));
        setLink(slot, NEXT, buckets[bucket]);
        buckets[bucket] = slot;
    }

    private void unchain(int slot) {
        int bucket = bucketOf(number(slot, ID));
        int before = buckets[bucket];
        if (before == slot) {
            buckets[bucket] = link(slot, NEXT);
            return;
        }
        while (link(before, NEXT) != slot) {
            before = link(before, NEXT);
        }
        setLink(before, NEXT, link(slot, NEXT));
    }

    private int bucketOf(long id) {
        long mixed = id * (seed | 1);
        return (int) (((mixed ^ (mixed >>> 32)) * (seed | 1)) >>> 32) & (buckets.length - 1);
    }

    private long number(int slot, int field) {
        return numbers.get(slot / PAGE_SLOTS)[slot % PAGE_SLOTS * NUMBERS + field];
    }

    private void setNumber(int slot, int field, long value) {
        numbers.get(slot / PAGE_SLOTS)[slot % PAGE_SLOTS * NUMBERS + field] = value;
    }

    private int link(int index, int field) {
        return links.get(index / PAGE_SLOTS)[index % PAGE_SLOTS * LINKS + field];
    }

    private void setLink(int index, int field, int value) {
        links.get(index / PAGE_SLOTS)[index % PAGE_SLOTS * LINKS + field] = value;
    }
}
