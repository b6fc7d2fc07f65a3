package io.lockstep.client;

import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.Failure;
import org.jspecify.annotations.Nullable;

/** Nothing has happened and nothing will: it is safe to repeat the call. */
public sealed class DefiniteFailure extends ClientException permits Busy {
    private static final long serialVersionUID = 1L;

    /** For the client itself. A signature with an internal type is not part of the API. */
    public DefiniteFailure(Failure failure, Attempts made, @Nullable Asked asked) {
        super(failure, made, asked);
    }
}
