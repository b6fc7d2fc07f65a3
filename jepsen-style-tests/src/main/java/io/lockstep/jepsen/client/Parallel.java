package io.lockstep.jepsen.client;

import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs tasks that mostly wait for responses on several threads. */
public final class Parallel {
    private static final int THREADS = 8;

    private Parallel() {}

    /**
     * Processes each item, and blocks until all are done.
     *
     * @throws RuntimeException the exception of the first item that failed
     */
    public static <A> void each(Collection<A> items, Consumer<A> work) {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            Collection<Callable<Object>> calls = items.stream()
                    .map(item -> Executors.callable(() -> work.accept(item)))
                    .toList();
            for (Future<Object> done : pool.invokeAll(calls)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
