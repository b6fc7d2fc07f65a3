package io.lockstep.node.serve.watch;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.state.mvcc.ChangeChunk;
import java.time.Duration;

/**
 * The limits of the watch subsystem.
 *
 * @param maxQueuedBytes the total size of the changes that may wait for the watch thread. If this size is exceeded, the
 *     changes are dropped, and all watchers resume from the history on disk
 * @param maxUnsentBytes the total size of the encoded events that may wait to be sent to clients; see
 *     {@link EventBudget}
 * @param history how much history is read at once
 * @param maxRecentChanges how many new changes are buffered for watchers that are reading history
 * @param maxRecentBytes the size limit, in bytes, of that buffer of new changes
 * @param messageBytes the target size of a response. Once a response has reached it, the response ends at the next
 *     revision boundary
 * @param fragmentBytes the size at which a response is split within a revision, if its watcher accepts fragments
 * @param progressInterval how long a watcher must be idle before it receives a progress notification. A random delay of
 *     up to a tenth of the interval is added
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
