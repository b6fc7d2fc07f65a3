package io.lockstep.cli.command;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Waits for the answer of a call, which comes by the command's timeout. In a shell a
 * command is ended by an interrupt: then the wait ends with a {@link CancellationException}.
 */
public final class Waiting {
    private Waiting() {}

    public static <A> A on(CompletableFuture<A> answer) {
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
    public static CancellationException interrupted() {
        return new CancellationException("interrupted");
    }

    /** Also clears an interrupt that may have ended the wait, because it would abort the clean-up that follows. */
    public static void removeShutdownHook(Thread hook) {
        var unused = Thread.interrupted();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // A signal is ending the process, and the hook is already running.
        }
    }
}
