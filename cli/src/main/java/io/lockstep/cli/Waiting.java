package io.lockstep.cli;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Waits for the answer of a call, which comes by the command's timeout. In a shell a
 * command is ended by an interrupt: then the wait ends with a {@link CancellationException}.
 */
final class Waiting {
    private Waiting() {}

    static <A> A on(CompletableFuture<A> answer) {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(failed.getCause());
        } catch (InterruptedException ended) {
            answer.cancel(false);
            throw interrupted();
        }
    }

    /** The thread's flag is left down: what must be put in order on the way out may wait. */
    static CancellationException interrupted() {
        return new CancellationException("interrupted");
    }
}
