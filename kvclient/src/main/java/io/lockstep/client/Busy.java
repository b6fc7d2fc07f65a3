package io.lockstep.client;

import io.lockstep.client.internal.call.AttemptFailure;

/**
 * A wait for a lock, a permit, an election or a barrier has timed out because of other callers. The client throws this
 * only if the cluster has confirmed the reason at the end of the wait; if the cluster does not answer, it throws a
 * plain {@link DefiniteFailure}. The code is {@code DEADLINE_EXCEEDED}.
 */
public final class Busy extends DefiniteFailure {
    private static final long serialVersionUID = 1L;

    /** Internal: only the client creates this exception. */
    public Busy(AttemptFailure failure, Attempts made) {
        super(failure, made, null);
    }

    Busy(Busy original) {
        super(original);
    }
}
