package io.lockstep.node.state.apply;

import io.lockstep.node.state.storage.ReadAhead;
import java.util.function.LongSupplier;

/** The configuration and dependencies that all parts of a state share. */
record StateSetup(
        StateConfig config,
        ApplyListener listener,
        LongSupplier nanoTime,
        StateDirectory directory,
        ReadAhead readAhead) {
    StateSetup(StateConfig config, ApplyListener listener, LongSupplier nanoTime, StateDirectory directory) {
        this(config, listener, nanoTime, directory, new ReadAhead());
    }

    StateLimits limits() {
        return config.limits();
    }
}
