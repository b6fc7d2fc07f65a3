package io.lockstep.client.internal.call;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fills two gaps of {@link CompletableFuture}: a dependent stage does not pass a cancellation on to its source, and it
 * wraps the source's failure.
 */
public final class Futures {
    private Futures() {}

    /** Like {@link CompletableFuture#thenApply}, but cancelling the result cancels the call. */
    public static <I, A> CompletableFuture<A> map(CompletableFuture<I> call, Function<I, A> form) {
        return cancelling(call, call.thenApply(form));
    }

    /** Makes a cancellation of the dependent future cancel the source too, and returns the dependent future. */
    public static <A> CompletableFuture<A> cancelling(CompletableFuture<?> source, CompletableFuture<A> dependent) {
        dependent.whenComplete((response, failure) -> {
            if (dependent.isCancelled()) {
                source.cancel(false);
            }
        });
        return dependent;
    }

    /** Returns the first call's response or, if that is empty, the other call's. Failures are not wrapped. */
    public static <A> CompletableFuture<A> orElse(
            CompletableFuture<Optional<A>> first, Supplier<CompletableFuture<A>> other) {
        CompletableFuture<A> result = cancelling(first, new CompletableFuture<>());
        first.thenCompose(response -> response.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> {
                            CompletableFuture<A> second = other.get();
                            cancelling(second, result);
                            return second;
                        }))
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        result.complete(response);
                    } else {
                        result.completeExceptionally(cause(failure));
                    }
                });
        return result;
    }

    /** Returns the failure without the wrapper that a dependent stage adds. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
