package io.lockstep.node.state.apply;

import org.jspecify.annotations.Nullable;

/**
 * This member can't execute a committed entry and must stop, because skipping the entry would make it diverge from the
 * other members. Readers never see a partly executed command.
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
