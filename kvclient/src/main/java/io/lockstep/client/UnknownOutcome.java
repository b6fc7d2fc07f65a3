package io.lockstep.client;

import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.AttemptFailure;
import org.jspecify.annotations.Nullable;

/**
 * A write was sent, but no final response arrived: it may have happened, or may still happen. A numbered write ends this
 * way only if its retries got no response either; a plain write is never retried. Before you retry it, read the key to
 * see from its mod revision whether it was written, or make the write conditional.
 */
public final class UnknownOutcome extends ClientException {
    private static final long serialVersionUID = 1L;

    /** Internal: only the client creates this exception. */
    public UnknownOutcome(AttemptFailure failure, Attempts made, @Nullable Asked asked) {
        super(failure, made, asked);
    }

    UnknownOutcome(UnknownOutcome original) {
        super(original);
    }
}
