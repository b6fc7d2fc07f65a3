package io.lockstep.node.rpc.limit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Counts what this member's unfinished commands will add to a replicated table. A limit that saw only the table would
 * admit any burst.
 */
public final class GrowthInFlight {
    /** Raised by the threads that submit commands, and lowered by those that answer them. */
    private final AtomicLong total = new AtomicLong();

    public long get() {
        return total.get();
    }

    /** Counts the growth from before the write starts until it ends. */
    public <R> CompletableFuture<R> during(long growth, Supplier<CompletableFuture<R>> write) {
        if (growth == 0) {
            return write.get();
        }
        total.addAndGet(growth);
        try {
            // The caller gets a copy, because cancelling the stage itself would skip its action.
            return write.get()
                    .whenComplete((result, failure) -> total.addAndGet(-growth))
                    .copy();
        } catch (RuntimeException e) {
            total.addAndGet(-growth);
            throw e;
        }
    }
}
