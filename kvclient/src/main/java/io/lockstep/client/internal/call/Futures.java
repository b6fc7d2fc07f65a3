package io.lockstep.client.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** What {@link CompletableFuture} lacks: its dependents neither pass on a cancellation nor keep the type of a failure. */
public final class Futures {
    private Futures() {}

    /** Like {@link CompletableFuture#thenApply}, but cancelling the result cancels the call. */
    public static <I, A> CompletableFuture<A> map(CompletableFuture<I> call, Function<I, A> form) {
        return cancelling(call, call.thenApply(form));
    }

    /** Returns the dependent. If it is cancelled, so is the source. */
    public static <A> CompletableFuture<A> cancelling(CompletableFuture<?> source, CompletableFuture<A> dependent) {
        dependent.whenComplete((answer, failure) -> {
            if (dependent.isCancelled()) {
                source.cancel(false);
            }
        });
        return dependent;
    }

    /** Returns the failure without the wrapper that a dependent stage adds. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
