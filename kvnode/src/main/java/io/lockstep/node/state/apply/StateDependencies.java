package io.lockstep.node.state.apply;

import io.lockstep.node.state.storage.RowPrefetcher;
import java.util.function.LongSupplier;

/** The configuration and the dependencies that all parts of a {@code ReplicatedState} share. */
record StateDependencies(
        StateConfig config,
        ApplyListener listener,
        LongSupplier nanoTime,
        StateDirectory directory,
        RowPrefetcher prefetcher) {
    StateDependencies(StateConfig config, ApplyListener listener, LongSupplier nanoTime, StateDirectory directory) {
        this(config, listener, nanoTime, directory, new RowPrefetcher());
    }

    StateLimits limits() {
        return config.limits();
    }
}
