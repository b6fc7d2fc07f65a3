package io.lockstep.node.embedded;

/** A cluster did not start or become ready in time. The message says in one line what is wrong. */
public final class ClusterStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterStartException(String message) {
        super(message);
    }

    ClusterStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
