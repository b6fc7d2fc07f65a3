package io.lockstep.node.state.apply;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this member cannot execute a committed log entry. The member must then stop, because skipping the entry
 * would make its state diverge from the other members' states. Even in this case, readers never see a partly executed
 * command.
 */
public final class ApplyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ApplyException(String message) {
        super(message);
    }

    public ApplyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
