package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.NumberedWriteRouter.Need;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transaction of a recipe as a numbered write, so that it needs no idempotency key. The recipe builds it with
 * the placeholder {@link IdempotencyKey#NONE}. This class removes the placeholder's condition and puts, and derives from the
 * branches that ran which note would have been written.
 */
final class NumberedTxn {
    /** Replaces a put of the placeholder, so that the other steps keep their positions. */
    private static final RequestOp NOTHING = RequestOp.newBuilder()
            .setRequestTxn(TxnRequest.getDefaultInstance())
            .build();

    private final RpcCaller caller;
    private final TxnRequest withPlaceholder;
    private final Need need;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<Optional<TxnOutcome>> outcome = new CompletableFuture<>();

    private NumberedTxn(RpcCaller caller, TxnRequest withPlaceholder, Need need, BooleanSupplier isNeeded) {
        this.caller = caller;
        this.withPlaceholder = withPlaceholder;
        this.need = need;
        this.isNeeded = isNeeded;
    }

    /** Completes with empty if nothing has happened, because this cluster needs idempotency keys. */
    static CompletableFuture<Optional<TxnOutcome>> run(
            RpcCaller caller, Txn withPlaceholder, Need need, BooleanSupplier isNeeded) {
        NumberedTxn txn = new NumberedTxn(caller, withPlaceholder.toRequest(), need, isNeeded);
        txn.send();
        return txn.outcome;
    }

    private void send() {
        caller.numbered(KVGrpc.getTxnMethod(), withoutPlaceholder(withPlaceholder), need)
                .whenComplete((response, wrapped) -> {
                    if (wrapped == null) {
                        outcome.complete(response.map(this::outcomeOf));
                        return;
                    }
                    Throwable failure = Futures.cause(wrapped);
                    boolean again = failure instanceof DefiniteFailure
                            && new IdempotentTxnRetrier(caller).isTransient(failure)
                            && isNeeded.getAsBoolean();
                    if (!again || caller.balancer().schedule(EndpointBalancer.PAUSE_NANOS, this::send) == null) {
                        outcome.completeExceptionally(failure);
                    }
                });
    }

    private static TxnRequest withoutPlaceholder(TxnRequest txn) {
        return txn.toBuilder()
                .clearCompare()
                .clearSuccess()
                .clearFailure()
                .addAllCompare(txn.getCompareList().stream()
                        .filter(condition -> !IdempotencyKey.NONE.hasKey(condition.getKey()))
                        .toList())
                .addAllSuccess(txn.getSuccessList().stream()
                        .map(NumberedTxn::withoutPlaceholder)
                        .toList())
                .addAllFailure(txn.getFailureList().stream()
                        .map(NumberedTxn::withoutPlaceholder)
                        .toList())
                .build();
    }

    private static RequestOp withoutPlaceholder(RequestOp step) {
        if (step.hasRequestTxn()) {
            return RequestOp.newBuilder()
                    .setRequestTxn(withoutPlaceholder(step.getRequestTxn()))
                    .build();
        }
        return IdempotencyKey.NONE.hasKey(step.getRequestPut().getKey()) ? NOTHING : step;
    }

    private TxnOutcome outcomeOf(TxnResponse response) {
        ByteString note = note(withPlaceholder, response);
        return note == null
                ? TxnOutcome.nothing(response)
                : new TxnOutcome(note, response.getHeader().getRevision(), response);
    }

    private static @Nullable ByteString note(TxnRequest txn, TxnResponse response) {
        List<RequestOp> steps = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        ByteString note = null;
        for (int at = 0; at < steps.size() && note == null; at++) {
            RequestOp step = steps.get(at);
            if (step.hasRequestTxn()) {
                note = note(step.getRequestTxn(), response.getResponses(at).getResponseTxn());
            } else if (IdempotencyKey.NONE.hasKey(step.getRequestPut().getKey())) {
                note = step.getRequestPut().getValue();
            }
        }
        return note;
    }
}
