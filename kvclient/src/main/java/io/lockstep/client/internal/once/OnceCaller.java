package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Starts transactions that happen at most once: as a {@link NumberedTxn} where that is possible, and otherwise as a
 * {@link OnceTxn}.
 */
public record OnceCaller(Caller caller, Marks marks) {
    /**
     * Starts a transaction. The future completes on the event loop.
     *
     * @param markPrefix the prefix of the transaction's idempotency key
     * @param form builds the transaction. It must have the condition {@link Mark#isUnchanged}, and must run the step
     *     {@link Mark#change} whenever its conditions hold
     * @param isNeeded whether to retry after a definite but transient failure
     */
    public CompletableFuture<Outcome> run(ByteString markPrefix, Function<Mark, Txn> form, BooleanSupplier isNeeded) {
        return Futures.orElse(
                NumberedTxn.run(caller, form.apply(Mark.NONE), isNeeded),
                () -> new OnceTxn(this, markPrefix, form, isNeeded).start());
    }

    /**
     * Like {@link #run}, but chooses the idempotency key's prefix: the first of this key's {@link MarkPlaces} that the
     * user may write to.
     */
    CompletableFuture<Outcome> runFor(ByteString key, Function<Mark, Txn> form) {
        return Futures.orElse(
                NumberedTxn.run(caller, form.apply(Mark.NONE), () -> false),
                () -> runAt(marks.places().candidates(key), form));
    }

    private CompletableFuture<Outcome> runAt(List<ByteString> places, Function<Mark, Txn> form) {
        ByteString place = places.get(0);
        return new OnceTxn(this, MarkPlaces.markPrefix(place), form, () -> false)
                .start()
                .thenApply(outcome -> {
                    marks.places().worked(place);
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
