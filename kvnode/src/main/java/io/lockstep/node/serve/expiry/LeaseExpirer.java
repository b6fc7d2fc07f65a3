package io.lockstep.node.serve.expiry;

import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.CommandProposer;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.ExpireLease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Expires leases whose TTL has passed. Only the leader does this.
 *
 * <p>If this leader was stalled, a lease that looks overdue here may have been renewed through a newer leader. In etcd
 * issues #15247 and #17465, a stalled leader resumed and revoked all leases. To prevent that, a lease is expired in
 * three steps:
 *
 * <ol>
 *   <li>This member asks a majority to confirm that it is still the leader. When the confirmation completes, this
 *       member has applied every acknowledged renewal.
 *   <li>It checks again that the lease is overdue.
 *   <li>It proposes a command that expires the lease. The command has no effect if the lease has meanwhile been renewed
 *       or granted again, or if the Raft term has changed.
 * </ol>
 *
 * <p>The clock thread calls this class periodically. Confirmations and results may arrive on any thread.
 */
public final class LeaseExpirer {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LeaseClock clock;
    private final Supplier<RaftLeadership> leadership;
    private final LongFunction<? extends CompletableFuture<?>> confirm;
    private final CommandProposer proposer;

    /** Guarded by this, as is {@link #expiredTotal}. */
    private final ExpiryRateLimiter rateLimiter = new ExpiryRateLimiter();

    private long expiredTotal;

    /**
     * @param confirm takes a deadline, and completes once this node has applied everything committed before the call.
     *     On a leader, that also proves that it was still leading at the time of the call
     */
    public LeaseExpirer(
            LeaseClock clock,
            Supplier<RaftLeadership> leadership,
            LongFunction<? extends CompletableFuture<?>> confirm,
            CommandProposer proposer) {
        this.clock = clock;
        this.leadership = leadership;
        this.confirm = confirm;
        this.proposer = proposer;
    }

    /** Starts to expire overdue leases. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        RaftLeadership known = leadership.get();
        List<Lease> overdue;
        synchronized (this) {
            overdue = clock.overdue(rateLimiter.allowed(known, nowNanos));
            if (overdue.isEmpty()) {
                return;
            }
            rateLimiter.confirming(overdue.size());
        }
        confirm.apply(nowNanos + TIMEOUT_NANOS).whenComplete((led, failure) -> {
            boolean leads = failure == null && leadership.get().equals(known);
            List<Lease> ending = overdue.stream()
                    .filter(lease -> leads && clock.isOverdue(lease))
                    .toList();
            synchronized (this) {
                rateLimiter.confirmed(ending.size());
            }
            ending.forEach(lease -> end(lease, known.term()));
        });
    }

    private void end(Lease lease, long term) {
        ExpireLease command = ExpireLease.newBuilder()
                .setLease(lease.id())
                .setGrant(lease.grant())
                .setRenewals(lease.renewals())
                .setTerm(term)
                .build();
        // If the command fails or is rejected, a later tick finds the lease again if it is still overdue.
        proposer.propose(Command.newBuilder().setExpireLease(command), System.nanoTime() + TIMEOUT_NANOS)
                .whenComplete((result, failure) -> answered(failure == null && result.rejection() == null));
    }

    private synchronized void answered(boolean expired) {
        rateLimiter.answered();
        expiredTotal += expired ? 1 : 0;
    }

    /** The number of leases that this node has expired as the leader. */
    public synchronized long expiredTotal() {
        return expiredTotal;
    }
}
