package io.lockstep.node.serve.expiry;

import io.lockstep.node.state.lease.Lease;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Tracks when each lease expires. A lease expires one TTL after this member applied its grant or last renewal, as
 * measured by this member's own {@link LeaseClock}. A new leader therefore never expires a lease early. It may expire
 * the lease late, by as much time as it lagged behind when it applied the renewal.
 *
 * <p>A lease that is loaded after a restart or from a snapshot starts again with its full TTL, unless this member has
 * already seen the same renewal. See {@link #backdate} for how an earlier start time is restored.
 *
 * <p>This class is not thread-safe, and the caller passes in the current time. It stores one entry per lease, so its
 * size is limited by the size of the replicated lease table.
 */
final class LeaseDeadlines {
    /** Caps a TTL at a time that is never reached in practice, so that time differences fit in a long. */
    private static final long FAR_NANOS = TimeUnit.DAYS.toNanos(50 * 365);

    /** How long to wait before reporting an overdue lease again, so that its expiry can be applied first. */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int PAGE_LEASES = 1_000;

    /** The leases, ordered by when to check them next. A renewal does not move a lease, so its check may be early. */
    private final LeaseQueue queue = new LeaseQueue();

    private static long endNanos(long ttlSeconds, long begunNanos) {
        return begunNanos + Math.min(TimeUnit.SECONDS.toNanos(ttlSeconds), FAR_NANOS);
    }

    private long endNanos(int slot) {
        return endNanos(queue.ttlSeconds(slot), queue.begunNanos(slot));
    }

    /** Marks a lease for {@link #retain}. No lease may end in between. */
    void mark(long id, BitSet marks) {
        int slot = queue.find(id);
        if (slot != LeaseQueue.ABSENT) {
            marks.set(slot);
        }
    }

    /** Forgets all leases but the marked ones. */
    void retain(BitSet marks) {
        for (int slot = queue.size() - 1; slot >= 0; slot--) {
            if (!marks.get(slot)) {
                queue.remove(slot);
            }
        }
    }

    /** Starts the TTL of a stored lease, unless the same renewal is already known. */
    void loaded(Lease lease, long nowNanos) {
        int slot = queue.find(lease.id());
        if (slot == LeaseQueue.ABSENT) {
            begins(lease, nowNanos);
        } else if (!holds(slot, lease)) {
            restart(slot, lease, nowNanos);
        }
    }

    private boolean holds(int slot, Lease lease) {
        return slot != LeaseQueue.ABSENT && queue.lease(slot).equals(lease);
    }

    private void restart(int slot, Lease lease, long begunNanos) {
        queue.update(slot, lease, begunNanos);
        queue.reschedule(slot, endNanos(slot));
    }

    /** Starts the TTL of a lease that was just granted or renewed. */
    void begins(Lease lease, long nowNanos) {
        int slot = queue.find(lease.id());
        if (slot != LeaseQueue.ABSENT) {
            // The lease keeps its place in the queue; its next check finds the later expiry time.
            queue.update(slot, lease, nowNanos);
        } else {
            queue.add(lease, nowNanos, endNanos(lease.ttlSeconds(), nowNanos));
        }
    }

    /** Records that this grant or renewal was already applied at an earlier time, by a former process or the leader. */
    void backdate(Lease lease, long begunNanos) {
        int slot = queue.find(lease.id());
        if (holds(slot, lease) && begunNanos - queue.begunNanos(slot) < 0) {
            restart(slot, lease, begunNanos);
        }
    }

    /**
     * Ensures that no lease has more than its TTL left. This is needed after the lease clock was moved back to a time
     * before a lease's grant or renewal.
     */
    void capAtTtl(long nowNanos) {
        for (int slot = 0; slot < queue.size(); slot++) {
            if (nowNanos - queue.begunNanos(slot) < 0) {
                restart(slot, queue.lease(slot), nowNanos);
            }
        }
    }

    /** Visits the leases that are checked next, each with the time since its grant or last renewal. */
    void forEachAge(int most, long nowNanos, ObjLongConsumer<Lease> visitor) {
        queue.forEachFirst(most, slot -> visitor.accept(queue.lease(slot), nowNanos - queue.begunNanos(slot)));
    }

    /**
     * Visits a page of all leases with their ages. Leases may change between two pages. They move only to lower slots,
     * so a scan downwards may see a lease twice, but misses none that existed throughout.
     *
     * @param below {@link #size} for the first page, and then the last call's result; 0 ends the scan
     */
    int scanAges(int below, long nowNanos, ObjLongConsumer<Lease> visitor) {
        int from = Math.max(0, below - PAGE_LEASES);
        for (int slot = from; slot < Math.min(below, queue.size()); slot++) {
            visitor.accept(queue.lease(slot), nowNanos - queue.begunNanos(slot));
        }
        return from;
    }

    void ended(long id) {
        int slot = queue.find(id);
        if (slot != LeaseQueue.ABSENT) {
            queue.remove(slot);
        }
    }

    /**
     * Returns leases whose TTL has passed, in the order in which their checks were due. A lease that is still overdue a
     * second later is returned again.
     *
     * @param most how many to return at most
     */
    List<Lease> overdue(int most, long nowNanos) {
        List<Lease> found = new ArrayList<>();
        while (found.size() < most && queue.size() > 0 && queue.checkNanos(queue.first()) - nowNanos <= 0) {
            int slot = queue.first();
            boolean over = endNanos(slot) - nowNanos <= 0;
            if (over) {
                found.add(queue.lease(slot));
            }
            queue.reschedule(slot, over ? nowNanos + AGAIN_NANOS : endNanos(slot));
        }
        return found;
    }

    /** Whether this lease still exists, has not been renewed in the meantime, and is past its TTL. */
    boolean isOverdue(Lease lease, long nowNanos) {
        int slot = queue.find(lease.id());
        return holds(slot, lease) && endNanos(slot) - nowNanos <= 0;
    }

    /** The lease's remaining time, never negative; empty if there is no such lease. */
    OptionalLong remainingNanos(long id, long nowNanos) {
        int slot = queue.find(id);
        if (slot == LeaseQueue.ABSENT) {
            return OptionalLong.empty();
        }
        long ageNanos = nowNanos - queue.begunNanos(slot);
        return OptionalLong.of(Math.max(0, TimeUnit.SECONDS.toNanos(queue.ttlSeconds(slot)) - ageNanos));
    }

    int size() {
        return queue.size();
    }
}
