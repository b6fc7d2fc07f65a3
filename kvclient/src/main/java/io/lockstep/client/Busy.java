package io.lockstep.client;

import io.lockstep.client.internal.call.Failure;

/**
 * A wait for a lock, a permit, an election or a barrier has timed out because of other callers. The cluster has confirmed that at the
 * end of the wait: if it does not answer, the failure is another {@link DefiniteFailure}. The code is {@code DEADLINE_EXCEEDED}.
 */
public final class Busy extends DefiniteFailure {
    private static final long serialVersionUID = 1L;

    /** For the client itself. A signature with an internal type is not part of the API. */
    public Busy(Failure failure, Attempts made) {
        super(failure, made, null);
    }
}
