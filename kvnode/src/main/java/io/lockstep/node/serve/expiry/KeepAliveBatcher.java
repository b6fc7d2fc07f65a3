package io.lockstep.node.serve.expiry;

import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.expiry.KeepAliveBatches.PendingBatch;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.RenewLeases;
import io.lockstep.proto.log.RenewedLeases;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the lease keep-alives of this member's clients in batches. This is the shell around {@link KeepAliveBatches},
 * and owns its lock. A keep-alive is answered once this node has applied its renewal. After an unknown outcome a client
 * may simply retry.
 */
public final class KeepAliveBatcher {
    private final LeaseCommandProposer log;
    private final LongSupplier nanoTime;

    /** Guarded by itself: renewing threads and the clock thread both use it. */
    private final KeepAliveBatches batches;

    public KeepAliveBatcher(LeaseCommandProposer log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
        this.batches = new KeepAliveBatches(nanoTime.getAsLong());
    }

    /**
     * Renews a lease.
     *
     * @return its TTL in seconds, 0 if there is no such lease; fails with a {@link KvException}
     */
    public CompletableFuture<Long> renew(long lease) {
        long nowNanos = nanoTime.getAsLong();
        CompletableFuture<Long> answer;
        synchronized (batches) {
            answer = batches.add(lease, nowNanos);
        }
        onTick(nowNanos);
        return answer;
    }

    /** Sends the next batch if it is due. Called on every clock tick, and after each keep-alive and each outcome. */
    public void onTick(long nowNanos) {
        PendingBatch ready;
        synchronized (batches) {
            ready = batches.next(nowNanos);
        }
        if (ready != null) {
            RenewLeases.Builder leases =
                    RenewLeases.newBuilder().addAllLeases(ready.callers().keySet());
            var unused = log.propose(Command.newBuilder().setRenewLeases(leases), ready.deadlineNanos())
                    .whenComplete((result, failure) -> answered(ready, result, failure));
        }
    }

    private void answered(PendingBatch batch, CommandResult result, @Nullable Throwable failure) {
        long nowNanos = nanoTime.getAsLong();
        boolean isFinal;
        synchronized (batches) {
            isFinal = batches.answered(batch, failure, nowNanos);
        }
        onTick(nowNanos);
        if (!isFinal) {
            return;
        }
        Throwable why = failure == null ? result.refusal() : failure;
        if (why != null) {
            batch.callers().values().forEach(caller -> caller.completeExceptionally(why));
            return;
        }
        List<Long> ttls = result.response() instanceof RenewedLeases renewed ? renewed.getTtlsList() : List.of();
        int next = 0;
        for (CompletableFuture<Long> caller : batch.callers().values()) {
            caller.complete(next < ttls.size() ? ttls.get(next) : 0L);
            next++;
        }
    }
}
