package io.lockstep.client.internal.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The loss of a lease or a place. The event loop notices it, and the user's code must run elsewhere. Any thread. */
final class Loss {
    private final CompletableFuture<Void> happened = new CompletableFuture<>();
    private final Executor threads;

    /** Created when a user first asks, so that a loss which nobody awaits needs no thread. */
    private @Nullable CompletableFuture<Void> announced;

    Loss(Executor threads) {
        this.threads = threads;
    }

    void happen() {
        happened.complete(null);
    }

    boolean hasHappened() {
        return happened.isDone();
    }

    /** Completes on the event loop. */
    CompletableFuture<Void> inner() {
        return happened.copy();
    }

    /** Completes on a thread that the user may block. */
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
