package io.lockstep.node.serve.watch;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.state.mvcc.ChangeChunk;
import java.time.Duration;

/**
 * The limits of the watch subsystem.
 *
 * @param maxQueuedBytes the size of the changes that may wait for the watch thread; beyond it they are dropped, and all
 *     watchers resume from disk
 * @param maxUnsentBytes the size of the encoded events that may wait for clients; see {@link EventBudget}
 * @param history how much history is read at once
 * @param maxRecentChanges how many new changes are buffered for watchers that are reading history
 * @param maxRecentBytes the size limit of that buffer
 * @param messageBytes the size after which a response ends at the next revision boundary
 * @param fragmentBytes the size at which a response is split within a revision, if its watcher accepts fragments
 * @param progressInterval the idle time before a progress notification; up to a tenth is added at random
 */
public record WatchLimits(
        long maxQueuedBytes,
        long maxUnsentBytes,
        ChangeChunk.Limit history,
        int maxRecentChanges,
        long maxRecentBytes,
        int messageBytes,
        int fragmentBytes,
        Duration progressInterval) {
    /** Large enough for little overhead, and small enough to buffer for thousands of clients that are not reading. */
    private static final int MESSAGE_BYTES = 64 << 10;

    private static final int REVISION_BYTES = 64 << 20;

    public static WatchLimits of(int maxMessageBytes, Duration progressInterval) {
        // A revision's events take up to three times their size. One put and the value before it must always fit.
        long affordable = Math.max(MemoryPlan.ofThisProcess().reduced(REVISION_BYTES), 3L * maxMessageBytes);
        long revisionBytes = Math.min(REVISION_BYTES, affordable);
        return new WatchLimits(
                revisionBytes / 2,
                MemoryPlan.ofThisProcess().budgetedHeapBytes() / 8,
                new ChangeChunk.Limit(10_000, 1 << 20, revisionBytes),
                4096,
                4L << 20,
                Math.min(MESSAGE_BYTES, maxMessageBytes),
                maxMessageBytes,
                progressInterval);
    }
}
