package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RepeatedTxn;
import io.lockstep.client.internal.call.Writers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transaction of a recipe as a numbered write, so that it needs no idempotency key. The recipe builds it with
 * the placeholder {@link Mark#NONE}. This class removes the placeholder's condition and puts, and derives from the
 * branches that ran which note would have been written.
 */
final class NumberedTxn {
    /** Replaces a put of the placeholder, so that the other steps keep their positions. */
    private static final RequestOp NOTHING = RequestOp.newBuilder()
            .setRequestTxn(TxnRequest.getDefaultInstance())
            .build();

    private final Caller caller;
    private final TxnRequest marked;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<Optional<Outcome>> outcome = new CompletableFuture<>();

    private NumberedTxn(Caller caller, TxnRequest marked, BooleanSupplier isNeeded) {
        this.caller = caller;
        this.marked = marked;
        this.isNeeded = isNeeded;
    }

    /** Completes with empty if nothing has happened, because this cluster needs idempotency keys. */
    static CompletableFuture<Optional<Outcome>> run(Caller caller, Txn marked, BooleanSupplier isNeeded) {
        NumberedTxn txn = new NumberedTxn(caller, marked.toRequest(), isNeeded);
        txn.send();
        return txn.outcome;
    }

    private void send() {
        caller.numbered(KVGrpc.getTxnMethod(), unmarked(marked), Writers.Need.OUTCOME)
                .whenComplete((answer, wrapped) -> {
                    if (wrapped == null) {
                        outcome.complete(answer.map(this::outcomeOf));
                        return;
                    }
                    Throwable failure = Futures.cause(wrapped);
                    boolean again = failure instanceof DefiniteFailure
                            && new RepeatedTxn(caller).isTransient(failure)
                            && isNeeded.getAsBoolean();
                    if (!again || caller.channels().later(Channels.PAUSE_NANOS, this::send) == null) {
                        outcome.completeExceptionally(failure);
                    }
                });
    }

    private static TxnRequest unmarked(TxnRequest txn) {
        return txn.toBuilder()
                .clearCompare()
                .clearSuccess()
                .clearFailure()
                .addAllCompare(txn.getCompareList().stream()
                        .filter(condition -> !Mark.NONE.hasKey(condition.getKey()))
                        .toList())
                .addAllSuccess(
                        txn.getSuccessList().stream().map(NumberedTxn::unmarked).toList())
                .addAllFailure(
                        txn.getFailureList().stream().map(NumberedTxn::unmarked).toList())
                .build();
    }

    private static RequestOp unmarked(RequestOp step) {
        if (step.hasRequestTxn()) {
            return RequestOp.newBuilder()
                    .setRequestTxn(unmarked(step.getRequestTxn()))
                    .build();
        }
        return Mark.NONE.hasKey(step.getRequestPut().getKey()) ? NOTHING : step;
    }

    private Outcome outcomeOf(TxnResponse answer) {
        ByteString note = note(marked, answer);
        return note == null
                ? Outcome.nothing(answer)
                : new Outcome(note, answer.getHeader().getRevision(), answer);
    }

    private static @Nullable ByteString note(TxnRequest txn, TxnResponse answer) {
        List<RequestOp> steps = answer.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        ByteString note = null;
        for (int at = 0; at < steps.size() && note == null; at++) {
            RequestOp step = steps.get(at);
            if (step.hasRequestTxn()) {
                note = note(step.getRequestTxn(), answer.getResponses(at).getResponseTxn());
            } else if (Mark.NONE.hasKey(step.getRequestPut().getKey())) {
                note = step.getRequestPut().getValue();
            }
        }
        return note;
    }
}
