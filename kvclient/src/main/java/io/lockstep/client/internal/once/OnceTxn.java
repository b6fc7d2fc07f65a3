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
import io.lockstep.client.internal.call.Answers;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Failure;
import io.lockstep.client.internal.call.RepeatedTxn;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs a transaction at most once, although it is resent until there is an answer, and learns whether it has happened.
 *
 * <p><b>Problem.</b> If the answer to a write is lost, the client can't tell whether the write happened. A copy of the
 * request may even arrive later.
 *
 * <p><b>Rule.</b> Each transaction is conditional on the revision of an {@link Mark}, and changes that key. The client
 * uses such a key for one transaction at a time, and reuses it only once it knows that transaction's outcome.
 *
 * <p><b>Why it is safe.</b> Revisions never repeat, so only one of all copies can find the key unchanged. Each answer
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
public final class OnceTxn {
    private static final ByteString STOPPED = ByteString.copyFromUtf8("stopped");
    private static final String NO_LEASE = "etcdserver: requested lease not found";

    private final Caller caller;
    private final Marks leases;
    private final ByteString marks;
    private final Function<Mark, Txn> form;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    OnceTxn(OnceCaller once, ByteString marks, Function<Mark, Txn> form, BooleanSupplier isNeeded) {
        this.caller = once.caller();
        this.leases = once.marks();
        this.marks = marks;
        this.form = form;
        this.isNeeded = isNeeded;
    }

    CompletableFuture<Outcome> start() {
        start(true);
        return outcome;
    }

    /**
     * Fails the future when the client is closed. A call that pauses between two attempts would otherwise never end.
     *
     * @param write the future of an operation that runs such transactions
     */
    public static void endWithClient(Caller caller, CompletableFuture<?> write) {
        endWithClient(caller, write, () -> true);
    }

    /**
     * @param isInFlight whether a transaction with an unknown outcome may have been sent. A closed client sends no
     *     further transaction
     */
    static void endWithClient(Caller caller, CompletableFuture<?> write, BooleanSupplier isInFlight) {
        Runnable closing = () ->
                write.completeExceptionally(isInFlight.getAsBoolean() ? unknown(caller.closed()) : caller.closed());
        caller.channels().register(closing);
        write.whenComplete((done, failure) -> caller.channels().unregister(closing));
    }

    /** @param again whether to start once more if the lease of the idempotency keys is gone */
    private void start(boolean again) {
        leases.lease(caller).whenComplete((lease, failure) -> {
            if (lease == null) {
                outcome.completeExceptionally(failure);
            } else {
                new Run(lease.borrow(marks), again).send();
            }
        });
    }

    private final class Run {
        private final Mark mark;
        private final boolean again;
        private final RepeatedTxn steps = new RepeatedTxn(caller);
        /** Whether an earlier, unanswered attempt of the transaction may have taken effect. Event loop only. */
        private boolean inDoubt;

        private Run(Mark mark, boolean again) {
            this.mark = mark;
            this.again = again;
        }

        private void send() {
            Txn txn = form.apply(mark).then(mark.read()).otherwise(mark.read());
            steps.run(txn, this::isWanted).whenComplete((answer, failure) -> {
                if (answer == null) {
                    rejected(failure);
                } else if (shown(answer).getModRevision() != mark.seen().getModRevision()) {
                    changed(answer);
                } else if (isInDoubt()) {
                    stopCopies(() -> outcome.complete(Outcome.nothing(answer)));
                } else {
                    end(Outcome.nothing(answer));
                }
            });
        }

        private boolean isInDoubt() {
            inDoubt |= steps.mayStillArrive();
            return inDoubt;
        }

        private boolean isWanted() {
            return isInDoubt() ? mark.lease().ageNanos() < Marks.TTL.toNanos() : isNeeded.getAsBoolean();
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
            Txn stop = Txn.when(mark.isUnchanged())
                    .then(mark.change(STOPPED))
                    .then(mark.read())
                    .otherwise(mark.read());
            steps.run(stop, this::isWanted).whenComplete((answer, failure) -> {
                if (answer == null) {
                    failed(failure);
                } else if (shown(answer).getValue().equals(STOPPED)) {
                    stopped.run();
                } else {
                    changed(answer);
                }
            });
        }

        private void changed(TxnResponse answer) {
            KeyValue shown = shown(answer);
            boolean mayBeOurs = answer.getSucceeded() || isInDoubt();
            if (!mayBeOurs || shown.getModRevision() <= mark.seen().getModRevision()) {
                failed(caller.refusal(Status.Code.NOT_FOUND, NO_LEASE));
            } else {
                mark.saw(shown);
                end(new Outcome(shown.getValue(), shown.getModRevision(), answer));
            }
        }

        private void end(Outcome changed) {
            mark.lease().giveBack(marks, mark);
            outcome.complete(changed);
        }

        private void failed(Throwable failure) {
            boolean noLease = isNoLease(failure);
            if (noLease) {
                leases.drop(mark.lease());
            }
            if (isInDoubt()) {
                outcome.completeExceptionally(unknown(failure));
            } else if (noLease && again) {
                start(false);
            } else {
                mark.lease().giveBack(marks, mark);
                outcome.completeExceptionally(failure);
            }
        }
    }

    /** Whether a write was rejected because one of its leases has ended. */
    public static boolean isNoLease(Throwable failure) {
        return failure instanceof DefiniteFailure && NO_LEASE.equals(failure.getMessage());
    }

    private static KeyValue shown(TxnResponse answer) {
        return Answers.key(answer, answer.getResponsesCount() - 1);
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
                ? Failure.unknown(known.code(), known.getMessage() + "; an earlier attempt may have happened")
                        .toException(known.made())
                : failure;
    }
}
