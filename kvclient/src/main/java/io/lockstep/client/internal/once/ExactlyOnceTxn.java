package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Ack;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.SingleKeyResults;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs a transaction at most once, although it is resent until there is a response, and learns whether it has happened.
 *
 * <p><b>Problem.</b> If the response to a write is lost, the client can't tell whether the write happened. A copy of the
 * request may even arrive later.
 *
 * <p><b>Rule.</b> Each transaction is conditional on the revision of an {@link IdempotencyKey}, and changes that key. The client
 * uses such a key for one transaction at a time, and reuses it only once it knows that transaction's outcome.
 *
 * <p><b>Why it is safe.</b> Revisions never repeat, so only one of all copies can find the key unchanged. Each response
 * includes the key. If it has changed, the transaction has happened, since nobody else writes it. If it has not, the
 * transaction's conditions did not hold. A copy that is still in flight could find them true later, so the client then
 * changes the key itself, which stops all copies.
 *
 * <p><b>Why the key may expire.</b> It disappears only with its lease. Each copy puts it under the same lease, and the
 * server rejects the whole transaction if that lease has ended. So no copy can mistake an expired key for one that was
 * never written. Only a client that can't reach the cluster for the lease's whole lifetime reports an
 * {@link UnknownOutcome}.
 *
 * <p><b>Other changes of the key.</b> A restore or a promotion may bring back an older version of it, or an operator
 * may import a copy. If the key is older, or no copy of the transaction can have happened, the client acts as if the
 * lease had ended, and starts again with new idempotency keys.
 */
public final class ExactlyOnceTxn {
    private static final ByteString STOPPED = ByteString.copyFromUtf8("stopped");
    private static final String NO_LEASE = "etcdserver: requested lease not found";

    private final RpcCaller caller;
    private final IdempotencyLeaseProvider leases;
    private final ByteString idempotencyPrefix;
    private final Function<IdempotencyKey, Txn> form;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<TxnOutcome> outcome = new CompletableFuture<>();

    ExactlyOnceTxn(
            ExactlyOnceCaller once,
            ByteString idempotencyPrefix,
            Function<IdempotencyKey, Txn> form,
            BooleanSupplier isNeeded) {
        this.caller = once.caller();
        this.leases = once.leaseProvider();
        this.idempotencyPrefix = idempotencyPrefix;
        this.form = form;
        this.isNeeded = isNeeded;
    }

    CompletableFuture<TxnOutcome> start() {
        start(true);
        return outcome;
    }

    /**
     * Fails the future when the client is closed. A call that pauses between two attempts would otherwise never end.
     *
     * @param write the future of an operation that runs such transactions
     */
    public static void endWithClient(RpcCaller caller, CompletableFuture<?> write) {
        endWithClient(caller, write, () -> true);
    }

    /**
     * @param isInFlight whether a transaction with an unknown outcome may have been sent. A closed client sends no
     *     further transaction
     */
    static void endWithClient(RpcCaller caller, CompletableFuture<?> write, BooleanSupplier isInFlight) {
        Runnable closing = () ->
                write.completeExceptionally(isInFlight.getAsBoolean() ? unknown(caller.closed()) : caller.closed());
        caller.balancer().register(closing);
        write.whenComplete((done, failure) -> caller.balancer().unregister(closing));
    }

    /** @param again whether to start once more if the lease of the idempotency keys is gone */
    private void start(boolean again) {
        leases.lease(caller).whenComplete((lease, failure) -> {
            if (lease == null) {
                outcome.completeExceptionally(failure);
            } else {
                new Run(lease.borrow(idempotencyPrefix), again).send();
            }
        });
    }

    private final class Run {
        private final IdempotencyKey idempotencyKey;
        private final boolean again;
        private final IdempotentTxnRetrier steps = new IdempotentTxnRetrier(caller);
        /** Whether an earlier, unanswered attempt of the transaction may have taken effect. Event loop only. */
        private boolean inDoubt;

        private Run(IdempotencyKey idempotencyKey, boolean again) {
            this.idempotencyKey = idempotencyKey;
            this.again = again;
        }

        private void send() {
            Txn txn = form.apply(idempotencyKey).then(idempotencyKey.read()).otherwise(idempotencyKey.read());
            steps.run(txn, this::isWanted).whenComplete((response, failure) -> {
                if (response == null) {
                    rejected(failure);
                } else if (shown(response).getModRevision()
                        != idempotencyKey.seen().getModRevision()) {
                    changed(response);
                } else if (isInDoubt()) {
                    stopCopies(() -> outcome.complete(TxnOutcome.nothing(response)));
                } else {
                    end(TxnOutcome.nothing(response));
                }
            });
        }

        private boolean isInDoubt() {
            inDoubt |= steps.mayStillArrive();
            return inDoubt;
        }

        private boolean isWanted() {
            return isInDoubt()
                    ? idempotencyKey.lease().ageNanos() < IdempotencyLeaseProvider.TTL.toNanos()
                    : isNeeded.getAsBoolean();
        }

        /** Handles a failed attempt. If an earlier attempt may have taken effect, the idempotency key is checked. */
        private void rejected(Throwable failure) {
            if (isInDoubt() && failure instanceof DefiniteFailure && !steps.isTransient(failure)) {
                stopCopies(() -> outcome.completeExceptionally(failure));
            } else {
                failed(failure);
            }
        }

        /**
         * Changes the idempotency key, so that no attempt of the transaction that is still in flight can take effect.
         *
         * @param stopped runs if no attempt has taken effect
         */
        private void stopCopies(Runnable stopped) {
            Txn stop = Txn.when(idempotencyKey.isUnchanged())
                    .then(idempotencyKey.change(STOPPED))
                    .then(idempotencyKey.read())
                    .otherwise(idempotencyKey.read());
            steps.run(stop, this::isWanted).whenComplete((response, failure) -> {
                if (response == null) {
                    failed(failure);
                } else if (shown(response).getValue().equals(STOPPED)) {
                    stopped.run();
                } else if (form.apply(idempotencyKey).toRequest().getAck() != io.lockstep.api.Ack.ACK_UNSET) {
                    // This response has not waited for the members or sites that the transaction asked for.
                    failed(caller.refusal(Status.Code.UNAVAILABLE, "the response with the confirmations was lost"));
                } else {
                    changed(response);
                }
            });
        }

        private void changed(TxnResponse response) {
            KeyValue shown = shown(response);
            boolean mayBeOurs = response.getSucceeded() || isInDoubt();
            if (!mayBeOurs || shown.getModRevision() <= idempotencyKey.seen().getModRevision()) {
                failed(caller.refusal(Status.Code.NOT_FOUND, NO_LEASE));
            } else {
                idempotencyKey.observe(shown);
                end(new TxnOutcome(shown.getValue(), shown.getModRevision(), response));
            }
        }

        private void end(TxnOutcome changed) {
            idempotencyKey.lease().release(idempotencyPrefix, idempotencyKey);
            outcome.complete(changed);
        }

        private void failed(Throwable failure) {
            boolean noLease = isNoLease(failure);
            if (noLease) {
                leases.drop(idempotencyKey.lease());
            }
            if (isInDoubt()) {
                outcome.completeExceptionally(unknown(failure));
            } else if (noLease && again) {
                start(false);
            } else {
                idempotencyKey.lease().release(idempotencyPrefix, idempotencyKey);
                outcome.completeExceptionally(failure);
            }
        }
    }

    /** Whether a write was rejected because one of its leases has ended. */
    public static boolean isNoLease(Throwable failure) {
        return failure instanceof DefiniteFailure && NO_LEASE.equals(failure.getMessage());
    }

    private static KeyValue shown(TxnResponse response) {
        return SingleKeyResults.key(response, response.getResponsesCount() - 1);
    }

    /**
     * Returns the outer transaction with the acknowledgement level of the inner transaction, because a server ignores
     * that level in a nested transaction.
     */
    public static Txn withAckOf(Txn inner, Txn outer) {
        return switch (inner.toRequest().getAck()) {
            case ACK_ALL -> outer.ack(Ack.ALL);
            case ACK_SITES -> outer.ack(Ack.SITES);
            case ACK_UNSET, ACK_QUORUM, ACK_ACCEPTED, UNRECOGNIZED -> outer;
        };
    }

    private static Throwable unknown(Throwable failure) {
        return failure instanceof ClientException known && !(known instanceof UnknownOutcome)
                ? AttemptFailure.unknown(known.code(), known.getMessage() + "; an earlier attempt may have happened")
                        .toException(known.made())
                : failure;
    }
}
