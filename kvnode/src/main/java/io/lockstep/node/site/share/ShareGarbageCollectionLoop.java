package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Share;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Proposes garbage collection ({@code tend_share}) for one prefix while there is work, one command at a time and
 * without a pause between them. It runs on the share thread.
 */
final class ShareGarbageCollectionLoop {
    /** How often a prefix is checked for expired versions and tombstones, and a failed command is retried. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LocalSharingNode node;
    private final ByteString prefix;
    private final Executor thread;
    private final LongSupplier nanoTime;

    private boolean inFlight;
    private boolean failed;
    private long checkedNanos;

    ShareGarbageCollectionLoop(LocalSharingNode node, ByteString prefix, Executor thread, LongSupplier nanoTime) {
        this.node = node;
        this.prefix = prefix;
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
        if (node.leads() && node.isDue(prefix)) {
            inFlight = true;
            node.propose(Command.newBuilder().setTendShare(prefix))
                    .whenComplete((done, failure) -> thread.execute(() -> onOutcome(failure != null)));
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
