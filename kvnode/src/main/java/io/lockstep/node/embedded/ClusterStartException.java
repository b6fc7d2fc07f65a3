package io.lockstep.node.embedded;

/**
 * A cluster did not start or become ready in time, or the waiting thread was interrupted. The message says in one line
 * what is wrong.
 */
public final class ClusterStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterStartException(String message) {
        super(message);
    }

    ClusterStartException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Throws if the current thread is interrupted, and leaves its flag set. */
    static void throwIfInterrupted(String activity) {
        if (Thread.currentThread().isInterrupted()) {
            throw new ClusterStartException("the thread was interrupted while " + activity);
        }
    }
}
