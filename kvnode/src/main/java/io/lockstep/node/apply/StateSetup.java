package io.lockstep.node.apply;

import java.util.function.LongSupplier;

/** The configuration and dependencies that all parts of a state share. */
record StateSetup(StateConfig config, ApplyListener listener, LongSupplier nanoTime, StateDirectory directory) {
    StateLimits limits() {
        return config.limits();
    }
}
