package io.lockstep.node.state.apply;

/**
 * Thrown when the state directory cannot be used. The message is a single line, written for the person who starts the
 * node.
 */
public final class StateOpenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StateOpenException(String message) {
        super(message);
    }

    public StateOpenException(String message, Throwable cause) {
        super(message, cause);
    }
}
