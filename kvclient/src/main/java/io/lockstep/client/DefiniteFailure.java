package io.lockstep.client;

import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.AttemptFailure;
import org.jspecify.annotations.Nullable;

/** Nothing has happened and nothing will: it is safe to repeat the call. */
public sealed class DefiniteFailure extends ClientException permits Busy {
    private static final long serialVersionUID = 1L;

    /** Internal: only the client creates this exception. */
    public DefiniteFailure(AttemptFailure failure, Attempts made, @Nullable Asked asked) {
        super(failure, made, asked);
    }

    DefiniteFailure(DefiniteFailure original) {
        super(original);
    }
}
