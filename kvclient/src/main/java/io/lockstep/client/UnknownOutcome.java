package io.lockstep.client;

import io.lockstep.client.internal.call.Asked;
import io.lockstep.client.internal.call.Failure;
import org.jspecify.annotations.Nullable;

/**
 * The write was handed to a connection and no final answer came: it may have happened, or may still happen. The client
 * never repeats it. Before you do, read the key, whose mod revision tells whether it was written, or make the write
 * conditional.
 */
public final class UnknownOutcome extends ClientException {
    private static final long serialVersionUID = 1L;

    /** For the client itself. A signature with an internal type is not part of the API. */
    public UnknownOutcome(Failure failure, Attempts made, @Nullable Asked asked) {
        super(failure, made, asked);
    }
}
