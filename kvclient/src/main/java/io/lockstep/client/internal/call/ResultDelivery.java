package io.lockstep.client.internal.call;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes results from the event loop to the threads that run the user's code.
 *
 * @param results completes futures, and runs the user's codecs and other short functions
 * @param blocking runs work that blocks for a long time, such as a scan
 */
public record ResultDelivery(Executor results, Executor blocking) {
    /** See {@link #of(CompletableFuture, Function, Consumer)}, for responses that need no cleaning up. */
    public <I, A> CompletableFuture<A> of(CompletableFuture<I> inner, Function<I, A> form) {
        return of(inner, form, response -> {});
    }

    /**
     * Returns a future for the user. Cancelling it cancels the inner future.
     *
     * @param form converts the response; if it throws, the future fails
     * @param unwanted releases a response that arrived after the user had cancelled; it must not block
     */
    public <I, A> CompletableFuture<A> of(CompletableFuture<I> inner, Function<I, A> form, Consumer<I> unwanted) {
        CompletableFuture<A> outer = Futures.cancelling(inner, new CompletableFuture<>());
        inner.whenCompleteAsync(
                (response, failure) -> {
                    if (failure != null) {
                        outer.completeExceptionally(Futures.cause(failure));
                    } else if (!complete(outer, response, form)) {
                        unwanted.accept(response);
                    }
                },
                results);
        return outer;
    }

    /**
     * Runs blocking work, and returns its future.
     *
     * @param work receives a check that it should run regularly, which throws once the user has cancelled
     */
    public <A> CompletableFuture<A> run(Function<Runnable, A> work) {
        CompletableFuture<A> outer = new CompletableFuture<>();
        Runnable wanted = () -> {
            if (outer.isDone()) {
                throw new CancellationException();
            }
        };
        blocking.execute(() -> complete(outer, wanted, work));
        return outer;
    }

    private static <I, A> boolean complete(CompletableFuture<A> outer, I response, Function<I, A> form) {
        try {
            return !outer.isDone() && outer.complete(form.apply(response));
        } catch (RuntimeException | Error ofTheUser) {
            outer.completeExceptionally(ofTheUser);
            return false;
        }
    }
}
