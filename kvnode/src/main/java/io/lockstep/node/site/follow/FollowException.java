package io.lockstep.node.site.follow;

import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.CallFailureMessages;

/** Ends an attempt to follow or copy the source. The message tells the operator why. */
public final class FollowException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isRecheck;

    public FollowException(String message) {
        this(message, false);
    }

    private FollowException(String message, boolean isRecheck) {
        super(message, null, false, false);
        this.isRecheck = isRecheck;
    }

    /** Ends an attempt although nothing is wrong. No stall is reported, and the next attempt checks the source again. */
    public static FollowException recheckSource() {
        return new FollowException("the source must be checked again", true);
    }

    /** Converts any failure of replication. A {@link #recheckSource} stays one. */
    public static FollowException of(Throwable failure) {
        return KvException.causeOf(failure) instanceof FollowException known
                ? known
                : new FollowException(describe(failure));
    }

    boolean isRecheck() {
        return isRecheck;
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
