package io.lockstep.client.internal.call;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes results from the event loop to the threads that run the user's code.
 *
 * @param results completes futures, and runs codecs and other short functions of the user's
 * @param blocking runs work that blocks for long, such as a scan
 */
public record Delivery(Executor results, Executor blocking) {
    /** See {@link #of(CompletableFuture, Function, Consumer)}, for answers that need no cleaning up. */
    public <I, A> CompletableFuture<A> of(CompletableFuture<I> inner, Function<I, A> form) {
        return of(inner, form, answer -> {});
    }

    /**
     * Returns a future for the user. Cancelling it cancels the inner one.
     *
     * @param form converts the answer; what it throws fails the future
     * @param unwanted releases an answer that arrived after the user had cancelled. Must not block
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
     * Runs work that blocks, and returns its future.
     *
     * @param work gets a check to call now and then, which throws if the user has cancelled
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
