package io.lockstep.node.serve.expiry;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.expiry.KeepAliveBatches.PendingBatch;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.log.RenewedLeases;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lease keep-alives of this member's clients in batches. {@link KeepAliveBatches} decides how the batches are
 * formed. This class adds the locking and the clock, and sends the batches.
 *
 * <p>A keep-alive is answered once the leader has applied the renewal of its lease. If the outcome of a keep-alive is
 * unknown, the client can safely retry it.
 */
public final class KeepAliveBatcher {
    /** Limits the keep-alives that are in a batch or in flight, and those that are waiting to join a batch. */
    static final BudgetLimits LIMITS = new BudgetLimits(32_768, 65_536, Duration.ofSeconds(3));

    private final Budget budget;
    private final Renewer renewer;
    private final LongSupplier nanoTime;

    /** Guarded by itself: renewing threads and the clock thread both use it. */
    private final KeepAliveBatches batches;

    /** Renews a batch of leases through the log. */
    @FunctionalInterface
    public interface Renewer {
        /** Completes by the deadline, with the applied result or a {@link KvException}. */
        CompletableFuture<RenewedLeases> renew(List<KeepAlive> keepAlives, long deadlineNanos);
    }

    public KeepAliveBatcher(Renewer renewer, LongSupplier nanoTime, AdmissionControl admission) {
        this.budget = admission.newBudget("keep_alives", LIMITS);
        this.renewer = renewer;
        this.nanoTime = nanoTime;
        this.batches = new KeepAliveBatches(nanoTime.getAsLong());
    }

    /**
     * Renews a lease.
     *
     * @return its TTL in seconds, 0 if there is no such lease; fails with a {@link KvException}
     */
    public CompletableFuture<Long> renew(long lease, ClientId client) {
        KeepAlive keepAlive =
                KeepAlive.newBuilder().setLease(lease).setUser(client.user()).build();
        return budget.acquire(client, 1, Deadlines.after(KeepAliveBatches.TIMEOUT_NANOS))
                .thenCompose(permit -> addToBatch(keepAlive).whenComplete((ttl, failure) -> permit.release()));
    }

    private CompletableFuture<Long> addToBatch(KeepAlive keepAlive) {
        long nowNanos = nanoTime.getAsLong();
        CompletableFuture<Long> response;
        synchronized (batches) {
            response = batches.add(keepAlive, nowNanos);
        }
        onTick(nowNanos);
        return response;
    }

    /** Sends the next batch if it is due. Called on every clock tick, and after each keep-alive and each outcome. */
    public void onTick(long nowNanos) {
        PendingBatch ready;
        synchronized (batches) {
            ready = batches.next(nowNanos);
        }
        if (ready != null) {
            renewer.renew(List.copyOf(ready.callers().keySet()), ready.deadlineNanos())
                    .whenComplete((result, failure) -> answered(ready, result, failure));
        }
    }

    private void answered(PendingBatch batch, RenewedLeases result, @Nullable Throwable failure) {
        long nowNanos = nanoTime.getAsLong();
        boolean isFinal;
        synchronized (batches) {
            isFinal = batches.answered(batch, failure, nowNanos);
        }
        onTick(nowNanos);
        if (!isFinal) {
            return;
        }
        if (failure != null) {
            batch.callers().values().forEach(caller -> caller.completeExceptionally(failure));
            return;
        }
        List<Long> ttls = result.getTtlsList();
        int next = 0;
        for (CompletableFuture<Long> caller : batch.callers().values()) {
            long ttl = next < ttls.size() ? ttls.get(next) : 0L;
            if (ttl == RenewalForwarder.DENIED) {
                caller.completeExceptionally(new KvException.Rejected(KvError.AUTH_OLD_REVISION));
            } else {
                caller.complete(ttl);
            }
            next++;
        }
    }
}
