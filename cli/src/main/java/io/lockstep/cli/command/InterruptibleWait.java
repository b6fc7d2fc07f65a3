package io.lockstep.cli.command;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Waits for the result of a call, which the client's timeout bounds. The shell stops a command by interrupting it; the
 * wait then throws {@link CancellationException}.
 */
public final class InterruptibleWait {
    private InterruptibleWait() {}

    public static <A> A await(CompletableFuture<A> response) {
        try {
            return response.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(failed.getCause());
        } catch (InterruptedException ended) {
            response.cancel(false);
            throw interrupted();
        }
    }

    /**
     * Returns the exception for an interrupt. The interrupt flag stays cleared, so that clean-up code can still block.
     */
    public static CancellationException interrupted() {
        return new CancellationException("interrupted");
    }

    /** Removes the hook. Also clears the thread's interrupt flag, which would abort the clean-up that follows. */
    public static void removeShutdownHook(Thread hook) {
        Thread.interrupted();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // A signal is ending the process, and the hook is already running.
        }
    }
}
