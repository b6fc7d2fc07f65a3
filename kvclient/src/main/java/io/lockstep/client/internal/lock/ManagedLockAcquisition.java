package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.Busy;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.TlsProblem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Competes for a lock or a leadership under the client's managed lease. If the lease or the key is lost during the
 * wait, it queues again.
 *
 * @param name the full name, including the keyspace's prefix
 * @param value the value that other clients see while this client is the holder
 */
public record ManagedLockAcquisition(RpcCaller caller, ManagedLease leases, ByteString name, ByteString value) {
    /**
     * Completes on the event loop with a {@linkplain LockQueueEntry#guard guarded} queue entry. Fails with {@link Busy}
     * after the timeout, or with another failure at most one call's timeout later. If the future fails or is cancelled,
     * the entry is released.
     */
    public CompletableFuture<LockQueueEntry> start(Duration timeout) {
        Attempts attempts = new Attempts(this, DurationClamp.nanos(timeout));
        attempts.next();
        return attempts.operation.result();
    }

    /**
     * The successive attempts of one acquisition. The event loop writes the volatile fields, and the thread that ends
     * the wait reads them.
     */
    private static final class Attempts {
        private final ManagedLockAcquisition acquisition;
        private final RpcCaller caller;
        private final long endNanos;
        private final PendingOperation<LockQueueEntry> operation;
        private volatile CompletableFuture<?> entering = CompletableFuture.completedFuture(null);
        private volatile @Nullable Throwable last;

        Attempts(ManagedLockAcquisition acquisition, long timeoutNanos) {
            this.acquisition = acquisition;
            this.caller = acquisition.caller;
            this.endNanos = System.nanoTime() + timeoutNanos;
            this.operation = PendingOperation.start(caller);
            operation.after(timeoutNanos + caller.timeout().toNanos(), () -> operation.failUnanswered(last));
            operation.result().whenComplete((won, failure) -> entering.cancel(false));
        }

        void next() {
            if (operation.isDone()) {
                return;
            }
            acquisition.leases.get().whenComplete((lease, failure) -> {
                if (lease == null) {
                    failed(failure, false);
                } else if (!operation.isDone()) {
                    enter(lease);
                }
            });
        }

        private void enter(KeptAliveLease lease) {
            CompletableFuture<LockQueueEntry> turn = AcquireRequest.exclusive(
                            acquisition.name, lease, acquisition.value, new Object())
                    .enter(caller, Duration.ofNanos(endNanos - System.nanoTime()));
            entering = turn;
            if (operation.isDone()) {
                turn.cancel(false);
            }
            turn.whenComplete((entry, failure) -> {
                if (entry == null) {
                    failed(failure, !lease.isAlive());
                } else if (!entry.isHeld() || !operation.result().complete(entry.guard())) {
                    entry.leave();
                    caller.balancer().restart(this::next);
                }
            });
        }

        private void failed(Throwable failure, boolean leaseEnded) {
            if (failure instanceof Busy || !(leaseEnded || new IdempotentTxnRetrier(caller).isTransient(failure))) {
                operation.result().completeExceptionally(failure);
            } else {
                last = failure;
                TlsProblem.warnOf(failure);
                caller.balancer().restart(this::next);
            }
        }
    }
}
