package io.lockstep.node.site.follow;

import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.CallFailureMessages;

/**
 * Thrown if the source can't be followed or copied. The message tells the operator why. It is empty if nothing is
 * wrong, and the attempt only has to start again.
 */
public final class FollowException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FollowException(String message) {
        super(message, null, false, false);
    }

    /** Describes any failure of replication in one line for an operator. */
    public static String describe(Throwable failure) {
        Throwable cause = KvException.causeOf(failure);
        if (cause instanceof KvException || cause instanceof FollowException) {
            return String.valueOf(cause.getMessage());
        }
        return CallFailureMessages.ofSource(cause);
    }
}
