package io.lockstep.client.internal.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Signals the loss of a lease or of an entry in a lock's queue. The event loop notices the loss, but the user's
 * callbacks must run on another thread. Thread safe.
 */
final class LossSignal {
    private final CompletableFuture<Void> happened = new CompletableFuture<>();
    private final Executor threads;

    /** Created on the user's first request, so that a loss that nobody waits for needs no thread. */
    private @Nullable CompletableFuture<Void> announced;

    LossSignal(Executor threads) {
        this.threads = threads;
    }

    void fire() {
        happened.complete(null);
    }

    boolean hasFired() {
        return happened.isDone();
    }

    /** Returns a future that completes on the event loop when the loss happens. */
    CompletableFuture<Void> inner() {
        return happened.copy();
    }

    /** Returns a future that completes on a thread that the user may block. */
    synchronized CompletableFuture<Void> outer() {
        if (happened.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        if (announced == null) {
            announced = happened.thenRunAsync(() -> {}, threads);
        }
        return announced.copy();
    }
}
