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
    /** See {@link #of(CompletableFuture, Function, Consumer)}, for answers that need no cleaning up. */
    public <I, A> CompletableFuture<A> of(CompletableFuture<I> inner, Function<I, A> form) {
        return of(inner, form, answer -> {});
    }

    /**
     * Returns a future for the user. Cancelling it cancels the inner future.
     *
     * @param form converts the answer; if it throws, the future fails
     * @param unwanted releases an answer that arrived after the user had cancelled; it must not block
     */
    public <I, A> CompletableFuture<A> of(CompletableFuture<I> inner, Function<I, A> form, Consumer<I> unwanted) {
        CompletableFuture<A> outer = Futures.cancelling(inner, new CompletableFuture<>());
        inner.whenCompleteAsync(
                (answer, failure) -> {
                    if (failure != null) {
                        outer.completeExceptionally(Futures.cause(failure));
                    } else if (!complete(outer, answer, form)) {
                        unwanted.accept(answer);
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

    private static <I, A> boolean complete(CompletableFuture<A> outer, I answer, Function<I, A> form) {
        try {
            return !outer.isDone() && outer.complete(form.apply(answer));
        } catch (RuntimeException | Error ofTheUser) {
            outer.completeExceptionally(ofTheUser);
            return false;
        }
    }
}
