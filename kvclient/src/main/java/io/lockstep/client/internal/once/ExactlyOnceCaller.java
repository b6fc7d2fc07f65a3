package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.NumberedWriteRouter.Need;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Starts transactions that happen at most once: as a {@link NumberedTxn} where that is possible, and otherwise as an
 * {@link ExactlyOnceTxn}.
 */
public record ExactlyOnceCaller(RpcCaller caller, IdempotencyLeaseProvider leaseProvider) {
    /**
     * Starts a transaction. The future completes on the event loop.
     *
     * @param idempotencyPrefix the prefix of the transaction's idempotency key
     * @param form builds the transaction. It must have the condition {@link IdempotencyKey#isUnchanged}, and must run the step
     *     {@link IdempotencyKey#change} whenever its conditions hold
     * @param isNeeded whether to retry after a definite but transient failure
     */
    public CompletableFuture<TxnOutcome> run(
            ByteString idempotencyPrefix, Function<IdempotencyKey, Txn> form, BooleanSupplier isNeeded) {
        return Futures.orElse(
                NumberedTxn.run(caller, form.apply(IdempotencyKey.NONE), Need.OUTCOME_ACROSS_SITES, isNeeded),
                () -> new ExactlyOnceTxn(this, idempotencyPrefix, form, isNeeded).start());
    }

    /**
     * Like {@link #run}, but chooses the idempotency key's prefix: the first of this key's {@link IdempotencyKeyPrefixes} that the
     * user may write to.
     *
     * @param need decides whether a site with standbys gets an idempotency key
     */
    CompletableFuture<TxnOutcome> runFor(ByteString key, Need need, Function<IdempotencyKey, Txn> form) {
        return Futures.orElse(
                NumberedTxn.run(caller, form.apply(IdempotencyKey.NONE), need, () -> false),
                () -> runAt(leaseProvider.prefixes().candidates(key), form));
    }

    private CompletableFuture<TxnOutcome> runAt(List<ByteString> places, Function<IdempotencyKey, Txn> form) {
        ByteString place = places.get(0);
        return new ExactlyOnceTxn(this, IdempotencyKeyPrefixes.idempotencyPrefix(place), form, () -> false)
                .start()
                .thenApply(outcome -> {
                    leaseProvider.prefixes().worked(place);
                    return outcome;
                })
                .exceptionallyCompose(failure -> isDenied(failure) && places.size() > 1
                        ? runAt(places.subList(1, places.size()), form)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isDenied(Throwable failure) {
        return Futures.cause(failure) instanceof DefiniteFailure refused
                && refused.code() == Status.Code.PERMISSION_DENIED;
    }
}
