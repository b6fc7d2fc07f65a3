package io.lockstep.node.site.follow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for futures on the resync thread, which may block. */
final class BlockingWait {
    /** The timeout of a call during a copy. It allows for an answer of several megabytes over a slow link. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private BlockingWait() {}

    /** @throws RuntimeException the future's failure */
    static <T> T await(CompletableFuture<T> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }
}
