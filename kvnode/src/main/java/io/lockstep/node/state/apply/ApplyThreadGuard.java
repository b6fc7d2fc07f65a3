package io.lockstep.node.state.apply;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Checks that only one thread changes the replicated state. The first thread that changes the state becomes its owner,
 * and remains the owner until it calls {@code handOver}.
 */
final class ApplyThreadGuard {
    /** Set by the apply thread, and cleared by it when it hands over; read by every thread that calls {@link #check}. */
    private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();

    void check() {
        Thread caller = Thread.currentThread();
        Thread bound = owner.get();
        if (bound == caller || (bound == null && owner.compareAndSet(null, caller))) {
            return;
        }
        throw new IllegalStateException("replicated state belongs to thread " + owner.get() + ", not to " + caller);
    }

    void handOver() {
        owner.set(null);
    }
}
