package io.lockstep.node.site.share;

import io.lockstep.proto.share.Share;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Proposes garbage collection ({@code tend_share}) for one prefix while there is work, one command at a time and
 * without a pause between them. It runs on the share thread.
 */
final class ShareGarbageCollectionLoop {
    /** How often a prefix is checked for expired versions and tombstones, and a failed command is retried. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BooleanSupplier isDue;
    private final Supplier<CompletableFuture<?>> propose;
    private final Executor thread;
    private final LongSupplier nanoTime;

    private boolean inFlight;
    private boolean failed;
    private long checkedNanos;

    ShareGarbageCollectionLoop(
            BooleanSupplier isDue, Supplier<CompletableFuture<?>> propose, Executor thread, LongSupplier nanoTime) {
        this.isDue = isDue;
        this.propose = propose;
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.checkedNanos = nanoTime.getAsLong() - PAUSE_NANOS;
    }

    void onTick(Share share) {
        boolean isUrgent = share.getStage() != Share.Stage.READY && !failed;
        if (!inFlight && (isUrgent || nanoTime.getAsLong() - checkedNanos >= PAUSE_NANOS)) {
            check();
        }
    }

    private void check() {
        checkedNanos = nanoTime.getAsLong();
        if (isDue.getAsBoolean()) {
            inFlight = true;
            propose.get().whenComplete((done, failure) -> thread.execute(() -> onOutcome(failure != null)));
        }
    }

    private void onOutcome(boolean hasFailed) {
        inFlight = false;
        failed = hasFailed;
        if (!hasFailed) {
            check();
        }
    }
}
