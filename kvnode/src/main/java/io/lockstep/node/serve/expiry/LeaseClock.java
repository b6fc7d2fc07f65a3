package io.lockstep.node.serve.expiry;

import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseListener;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/** The shell around {@link LeaseDeadlines}: the apply thread reports grants and renewals, and any thread may ask. */
public final class LeaseClock implements LeaseListener {
    private final LongSupplier nanoTime;

    /** Guarded by this. */
    private final LeaseDeadlines times = new LeaseDeadlines();

    public LeaseClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized void loaded(List<Lease> all) {
        times.loaded(all, nanoTime.getAsLong());
    }

    @Override
    public synchronized void begins(Lease lease) {
        times.begins(lease, nanoTime.getAsLong());
    }

    @Override
    public synchronized void ended(long id) {
        times.ended(id);
    }

    synchronized List<Lease> overdue(int most) {
        return times.overdue(most, nanoTime.getAsLong());
    }

    synchronized boolean isOverdue(Lease lease) {
        return times.isOverdue(lease, nanoTime.getAsLong());
    }

    /** The lease's remaining time, never negative; empty if there is no such lease. */
    public synchronized OptionalLong remainingNanos(long id) {
        return times.remainingNanos(id, nanoTime.getAsLong());
    }

    /** Sorts lease ids by remaining time, shortest first. Leases that do not exist count as having no time left. */
    public synchronized List<Long> byEnd(List<Long> ids) {
        return times.byEnd(ids, nanoTime.getAsLong());
    }

    public synchronized int leases() {
        return times.size();
    }

    /** See {@link LeaseDeadlines#backdate}. */
    public synchronized void backdate(Lease lease, long begunNanos) {
        times.backdate(lease, begunNanos);
    }

    /** See {@link LeaseDeadlines#forEach}. The apply thread may wait meanwhile. */
    public synchronized void forEach(ObjLongConsumer<Lease> visitor) {
        times.forEach(visitor);
    }
}
