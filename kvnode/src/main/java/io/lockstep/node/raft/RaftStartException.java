package io.lockstep.node.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the Raft group can't start. The message is a single line that says what is wrong, gives the values
 * involved, and tells the operator what to do.
 */
public final class RaftStartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isFinal;

    public RaftStartException(String message) {
        this(message, null);
    }

    public RaftStartException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    private RaftStartException(String message, @Nullable Throwable cause, boolean isFinal) {
        super(message, cause);
        this.isFinal = isFinal;
    }

    /**
     * Creates an exception for a problem that persists until an operator acts. A service manager must not retry the
     * start.
     */
    public static RaftStartException permanent(String message) {
        return new RaftStartException(message, null, true);
    }

    public boolean isFinal() {
        return isFinal;
    }
}
