package io.lockstep.node.serve.expiry;

import io.lockstep.node.base.admission.HeapTooSmallException;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseListener;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the remaining time of every lease. This class wraps {@link LeaseDeadlines} with a lock and a clock. The clock
 * stops during outages, which are periods in which no client could renew a lease ({@link OutageDetector}).
 *
 * <p>The apply thread reports grants and renewals to this class. Any thread may query it.
 */
public class LeaseClock implements LeaseListener {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseClock.class);

    /** An ongoing outage is reported on every clock tick, in increments that are smaller than this. */
    private static final long LONG_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The minimum heap size per lease. With less, the leases fill two thirds of the heap, and the member stops. At this
     * limit, the smallest heap has 2.1 million leases, so it opens the states that release 0.6.0 has stored with its
     * heap of 448 MiB.
     */
    private static final long MIN_HEAP_BYTES_PER_LEASE = 96;

    private final LongSupplier nanoTime;
    private final long heapBytes;

    /** Guarded by this, as are the next three fields. */
    private final LeaseDeadlines deadlines = new LeaseDeadlines();

    private long outagesNanos;
    private long graceNanos;
    private boolean overdueRenewed;

    public LeaseClock(LongSupplier nanoTime) {
        this(nanoTime, MemoryPlan.ofThisProcess().heapBytes());
    }

    LeaseClock(LongSupplier nanoTime, long heapBytes) {
        this.nanoTime = nanoTime;
        this.heapBytes = heapBytes;
    }

    /** The time by which leases age. It never runs faster than the monotonic clock. */
    public synchronized long nowNanos() {
        return nanoTime.getAsLong() - outagesNanos;
    }

    /**
     * Extends every lease by an outage, up to its TTL.
     *
     * @param graceNanos how long past its TTL a lease does not count as overdue, until the next call
     */
    synchronized void extend(long outageNanos, long graceNanos) {
        this.outagesNanos += outageNanos;
        this.graceNanos = graceNanos;
        if (outageNanos > LONG_STEP_NANOS) {
            deadlines.capAtTtl(nowNanos());
        }
    }

    /**
     * Removes the obsolete leases before it adds the new ones, so that the heap never contains two complete lease
     * tables. The disk is read without holding the lock.
     */
    @Override
    public void loaded(Iterable<Lease> all) {
        if (leases() > 0) {
            retain(all);
        }
        long count = 0;
        for (Lease lease : all) {
            if (fits(++count)) {
                load(lease);
            }
        }
        requireFits(count);
        if (ResidentTable.LEASES.hasOutgrown(heapBytes, count)) {
            LOG.warn(
                    "there are more leases than the {} that a heap of {} MiB is meant for, so no more are granted:"
                            + " give this member more memory, and raise -Xmx in LOCKSTEP_JVM_OPTIONS",
                    ResidentTable.LEASES.capacity(heapBytes),
                    heapBytes >> 20);
        }
    }

    private boolean fits(long leases) {
        return leases * MIN_HEAP_BYTES_PER_LEASE <= heapBytes;
    }

    private void requireFits(long leases) {
        if (!fits(leases)) {
            throw new HeapTooSmallException(leases, heapBytes);
        }
    }

    private void retain(Iterable<Lease> all) {
        BitSet marks = new BitSet();
        for (Lease lease : all) {
            synchronized (this) {
                deadlines.mark(lease.id(), marks);
            }
        }
        synchronized (this) {
            deadlines.retain(marks);
        }
    }

    private synchronized void load(Lease lease) {
        deadlines.loaded(lease, nowNanos());
    }

    @Override
    public synchronized void begins(Lease lease) {
        long nowNanos = nowNanos();
        overdueRenewed |=
                graceNanos > 0 && deadlines.remainingNanos(lease.id(), nowNanos).orElse(-1) == 0;
        deadlines.begins(lease, nowNanos);
        requireFits(deadlines.size());
    }

    /**
     * Returns whether, since the last call, a holder has renewed an overdue lease that still existed only because of a
     * grace period.
     */
    synchronized boolean takeOverdueRenewed() {
        boolean renewed = overdueRenewed;
        overdueRenewed = false;
        return renewed;
    }

    @Override
    public synchronized void ended(long id) {
        deadlines.ended(id);
    }

    synchronized List<Lease> overdue(int most) {
        return deadlines.overdue(most, overdueNanos());
    }

    synchronized boolean isOverdue(Lease lease) {
        return deadlines.isOverdue(lease, overdueNanos());
    }

    /** A lease is overdue if its TTL ended before this time. */
    private long overdueNanos() {
        return nowNanos() - graceNanos;
    }

    /** The lease's remaining time, never negative; empty if there is no such lease. */
    public synchronized OptionalLong remainingNanos(long id) {
        return deadlines.remainingNanos(id, nowNanos());
    }

    /** Sorts lease ids by remaining time, shortest first. Leases that do not exist count as having no time left. */
    public void sortByEnd(long[] ids) {
        long nowNanos = nowNanos();
        long[] remainingNanos = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            synchronized (this) {
                remainingNanos[i] = deadlines.remainingNanos(ids[i], nowNanos).orElse(0);
            }
        }
        LeaseOrder.sort(ids, remainingNanos);
    }

    public synchronized int leases() {
        return deadlines.size();
    }

    /** See {@link LeaseDeadlines#backdate}. The time is that of {@link #nowNanos}. */
    public synchronized void backdate(Lease lease, long begunNanos) {
        deadlines.backdate(lease, begunNanos);
    }

    /** See {@link LeaseDeadlines#forEachAge}. The apply thread may wait meanwhile. */
    public synchronized void forEachAge(int most, ObjLongConsumer<Lease> visitor) {
        deadlines.forEachAge(most, nowNanos(), visitor);
    }

    /** See {@link LeaseDeadlines#scanAges}. The apply thread may wait meanwhile. */
    public synchronized int scanAges(int below, ObjLongConsumer<Lease> visitor) {
        return deadlines.scanAges(below, nowNanos(), visitor);
    }
}
