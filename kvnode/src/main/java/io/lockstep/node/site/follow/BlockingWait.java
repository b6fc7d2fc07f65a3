package io.lockstep.node.site.follow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for futures on the resync thread, which may block. */
final class BlockingWait {
    /** How long the source may be silent during a call of a copy. It may have to scan many keys before it answers. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private BlockingWait() {}

    /** @throws RuntimeException the future's failure */
    static <T> T await(CompletableFuture<T> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }
}
