package io.lockstep.client.internal.call;

import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.Txn;
import io.lockstep.client.UnknownOutcome;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs idempotent transactions, and retries each until there is a response, even after an unknown outcome. */
public final class IdempotentTxnRetrier {
    /** The codes of transient failures, such as a lost member or leader. */
    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED, Status.Code.INTERNAL);

    private final RpcCaller caller;
    /** Volatile, since any of the client's I/O threads may use it. */
    private volatile boolean mayStillArrive;

    /** Volatile, since any of the client's I/O threads may use it. */
    private volatile @Nullable Throwable lastFailure;

    public IdempotentTxnRetrier(RpcCaller caller) {
        this.caller = caller;
    }

    /**
     * Runs the transaction until it is answered, it fails permanently, or it fails and {@code isNeeded} returns false.
     */
    public CompletableFuture<TxnResponse> run(Txn txn, BooleanSupplier isNeeded) {
        CompletableFuture<TxnResponse> done = new CompletableFuture<>();
        attempt(txn, isNeeded, done);
        return done;
    }

    private void attempt(Txn txn, BooleanSupplier isNeeded, CompletableFuture<TxnResponse> done) {
        caller.txn(txn.toRequest()).whenComplete((response, failure) -> {
            mayStillArrive |= failure instanceof UnknownOutcome;
            lastFailure = failure;
            if (response != null) {
                done.complete(response);
            } else if (!isTransient(failure)
                    || !isNeeded.getAsBoolean()
                    || caller.balancer().schedule(EndpointBalancer.PAUSE_NANOS, () -> attempt(txn, isNeeded, done))
                            == null) {
                done.completeExceptionally(failure);
            }
        });
    }

    /** Whether the failure is transient: a member or a leader was lost, or there were too many requests. */
    public boolean isTransient(@Nullable Throwable failure) {
        if (!(failure instanceof ClientException known) || caller.balancer().isClosed()) {
            return false;
        }
        // Check for "too many requests", from either the client's own limits or the server's.
        boolean tooMany = (known.attempts() == 0 && known.code() == Status.Code.RESOURCE_EXHAUSTED)
                || AttemptFailure.TOO_MANY_REQUESTS.equals(known.getMessage());
        return tooMany || TRANSIENT.contains(known.code());
    }

    /** Returns the failure of the latest attempt, or null if it was answered or no attempt has ended yet. */
    public @Nullable Throwable lastFailure() {
        return lastFailure;
    }

    /** Returns whether an unanswered request may still reach a server, and resets that flag. */
    public boolean mayStillArrive() {
        boolean may = mayStillArrive;
        mayStillArrive = false;
        return may;
    }
}
