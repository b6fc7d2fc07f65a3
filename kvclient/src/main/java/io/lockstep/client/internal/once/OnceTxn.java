package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Failure;
import io.lockstep.client.internal.call.RepeatedTxn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Has a transaction happen at most once, although it is sent again until there is an answer, and learns whether it has
 * happened.
 *
 * <p><b>Problem.</b> If the answer to a write is lost, the client can't tell whether it happened. A copy of the request may
 * even arrive later.
 *
 * <p><b>Rule.</b> Each transaction names the revision of a {@link Mark}, and changes the mark. The client uses a mark for one
 * transaction at a time, and for the next one only when it knows how this one has ended.
 *
 * <p><b>Why it is safe.</b> Revisions never repeat, so of all copies only one can find the mark unchanged. An answer shows
 * the mark: if it has changed, this transaction has happened, since nobody else writes the mark. If it has not, the
 * conditions of the transaction did not hold. A copy that is still under way could find them true later, so the client then
 * changes the mark itself, which stops all copies.
 *
 * <p><b>Why marks may end.</b> A mark disappears only with its lease. Each copy puts the mark under the same lease, and the
 * server rejects the whole transaction if that has ended. So no copy can mistake an ended mark for one that was never
 * written. Only a client that can't reach the cluster for as long as the lease lives reports an {@link UnknownOutcome}.
 */
public final class OnceTxn {
    private static final ByteString STOPPED = ByteString.copyFromUtf8("stopped");
    private static final String NO_LEASE = "etcdserver: requested lease not found";

    private final Caller caller;
    private final Marks leases;
    private final ByteString marks;
    private final Function<Mark, Txn> form;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<Optional<KeyValue>> outcome = new CompletableFuture<>();

    OnceTxn(OnceCaller once, ByteString marks, Function<Mark, Txn> form, BooleanSupplier isNeeded) {
        this.caller = once.caller();
        this.leases = once.marks();
        this.marks = marks;
        this.form = form;
        this.isNeeded = isNeeded;
    }

    CompletableFuture<Optional<KeyValue>> start() {
        start(true);
        return outcome;
    }

    /**
     * Has the future fail when the client is closed: what pauses between two attempts then would never end.
     *
     * @param write a future of one or more of these transactions
     */
    public static void endWithClient(Caller caller, CompletableFuture<?> write) {
        Runnable closing = () ->
                write.completeExceptionally(unknown(caller.refusal(Status.Code.CANCELLED, "the client was closed")));
        caller.channels().register(closing);
        write.whenComplete((done, failure) -> caller.channels().unregister(closing));
    }

    /** @param again whether to start once more if the lease of the marks is gone */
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
        /** Whether a copy may have happened that no answer has shown. Only on the event loop. */
        private boolean inDoubt;

        private Run(Mark mark, boolean again) {
            this.mark = mark;
            this.again = again;
        }

        private void send() {
            Txn txn = form.apply(mark).then(mark.read()).otherwise(mark.read());
            steps.run(txn, this::isWanted).whenComplete((answer, failure) -> {
                if (answer == null) {
                    failed(failure);
                    return;
                }
                KeyValue shown = shown(answer);
                if (shown.getModRevision() != mark.seen().getModRevision()) {
                    changed(shown);
                } else if (isInDoubt()) {
                    stopCopies();
                } else {
                    end(Optional.empty());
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

        private void stopCopies() {
            Txn stop = Txn.when(mark.isUnchanged())
                    .then(mark.change(STOPPED))
                    .then(mark.read())
                    .otherwise(mark.read());
            steps.run(stop, this::isWanted).whenComplete((answer, failure) -> {
                if (answer == null) {
                    failed(failure);
                } else {
                    changed(shown(answer));
                }
            });
        }

        private void changed(KeyValue shown) {
            if (shown.getModRevision() == 0) {
                failed(caller.refusal(Status.Code.NOT_FOUND, NO_LEASE));
                return;
            }
            if (shown.getValue().equals(STOPPED)) {
                outcome.complete(Optional.empty());
            } else {
                mark.saw(shown);
                end(Optional.of(shown));
            }
        }

        private void end(Optional<KeyValue> changed) {
            mark.lease().giveBack(marks, mark);
            outcome.complete(changed);
        }

        private void failed(Throwable failure) {
            boolean noLease = failure instanceof DefiniteFailure && NO_LEASE.equals(failure.getMessage());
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

    private static KeyValue shown(TxnResponse answer) {
        return answer.getResponses(answer.getResponsesCount() - 1).getResponseRange().getKvsList().stream()
                .findFirst()
                .orElse(KeyValue.getDefaultInstance());
    }

    private static Throwable unknown(Throwable failure) {
        return failure instanceof ClientException known && !(known instanceof UnknownOutcome)
                ? Failure.unknown(known.code(), known.getMessage() + "; an earlier attempt may have happened")
                        .toException(known.made())
                : failure;
    }
}
