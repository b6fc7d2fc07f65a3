package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.Busy;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Durations;
import io.lockstep.client.internal.call.RepeatedTxn;
import io.lockstep.client.internal.call.Wait;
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
public record Claim(Caller caller, ManagedLease leases, ByteString name, ByteString value) {
    /**
     * Completes on the event loop with a {@linkplain QueuePlace#guard guarded} place. Fails with {@link Busy} after the
     * timeout, or with another failure at most one call's timeout later. If the future fails or is cancelled, the place
     * is released.
     */
    public CompletableFuture<QueuePlace> start(Duration timeout) {
        Attempts attempts = new Attempts(this, Durations.nanos(timeout));
        attempts.next();
        return attempts.wait.result();
    }

    /**
     * The successive attempts of one claim. The event loop writes the volatile fields, and the thread that ends the
     * wait reads them.
     */
    private static final class Attempts {
        private final Claim claim;
        private final Caller caller;
        private final long endNanos;
        private final Wait<QueuePlace> wait;
        private volatile CompletableFuture<?> entering = CompletableFuture.completedFuture(null);
        private volatile @Nullable Throwable last;

        Attempts(Claim claim, long timeoutNanos) {
            this.claim = claim;
            this.caller = claim.caller;
            this.endNanos = System.nanoTime() + timeoutNanos;
            this.wait = Wait.start(caller);
            wait.after(timeoutNanos + caller.timeout().toNanos(), () -> wait.failUnanswered(last));
            wait.result().whenComplete((won, failure) -> entering.cancel(false));
        }

        void next() {
            if (wait.isDone()) {
                return;
            }
            claim.leases.get().whenComplete((lease, failure) -> {
                if (lease == null) {
                    failed(failure, false);
                } else if (!wait.isDone()) {
                    enter(lease);
                }
            });
        }

        private void enter(KeptLease lease) {
            CompletableFuture<QueuePlace> turn = Contest.exclusive(claim.name, lease, claim.value, new Object())
                    .enter(caller, Duration.ofNanos(endNanos - System.nanoTime()));
            entering = turn;
            if (wait.isDone()) {
                turn.cancel(false);
            }
            turn.whenComplete((place, failure) -> {
                if (place == null) {
                    failed(failure, !lease.isAlive());
                } else if (!place.isHeld() || !wait.result().complete(place.guard())) {
                    var unused = place.leave();
                    caller.channels().restart(this::next);
                }
            });
        }

        private void failed(Throwable failure, boolean leaseEnded) {
            if (failure instanceof Busy || !(leaseEnded || new RepeatedTxn(caller).isTransient(failure))) {
                wait.result().completeExceptionally(failure);
            } else {
                last = failure;
                caller.channels().restart(this::next);
            }
        }
    }
}
