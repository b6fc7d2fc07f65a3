package io.lockstep.node.serve.propose;

import io.lockstep.node.base.admission.MemoryPlan;
import java.time.Duration;

/**
 * The limits of the write path.
 *
 * @param electionTimeout determines how long a call waits for a leader: see
 *     {@link io.lockstep.node.error.NoLeaderTimeout}
 */
public record ProposerLimits(Admission admission, Sending sending, Duration electionTimeout) {
    /** Pending calls and forwarded commands may each use up to an eighth of the heap. */
    private static final int HEAP_SHARE = 8;

    /**
     * The limits of {@link WriteAdmission}.
     *
     * @param maxCalls how many calls may wait for admission. It is also the highest value of the
     *     {@link AdaptivePendingLimit}
     * @param maxBytes the limit on the total size of the commands that wait for admission. The admitted commands are
     *     limited to a third of this size
     * @param maxApplyLagEntries how many entries may be durable in this node's log without being applied yet
     */
    public record Admission(int maxCalls, long maxBytes, long maxApplyLagEntries) {
        public Admission {
            requirePositive(maxCalls, maxBytes);
        }
    }

    /**
     * The limits on commands that are queued for the log or in flight.
     *
     * @param maxForwardedBytes the total size of the forwarded commands that this leader has not answered yet
     * @param maxQueueWait how long a command may stay queued while a leader is available. {@link SendWindow#delayNanos}
     *     is added to this time. A command that has waited longer than the sum is refused with
     *     {@code TOO_MANY_REQUESTS} as soon as the time until its deadline is no more than that sum
     * @param maxBatchBytes the size of the commands in one log entry, unless a single command is larger
     * @param maxEntriesInFlight the number of entries handed to the log and not yet committed: see {@link SendWindow}
     */
    public record Sending(long maxForwardedBytes, Duration maxQueueWait, int maxBatchBytes, int maxEntriesInFlight) {
        public Sending {
            requirePositive(maxForwardedBytes, maxBatchBytes, maxEntriesInFlight);
        }
    }

    private static void requirePositive(long... bounds) {
        for (long bound : bounds) {
            if (bound < 1) {
                throw new IllegalArgumentException("a bound of the write path must be positive, but is " + bound);
            }
        }
    }

    public static ProposerLimits defaults(Duration electionTimeout) {
        long bytes = Math.min(128L << 20, MemoryPlan.ofThisProcess().budgetedHeapBytes() / HEAP_SHARE);
        return new ProposerLimits(
                new Admission(16_384, bytes, 5_000),
                new Sending(bytes, Duration.ofSeconds(1), 512 << 10, 32),
                electionTimeout);
    }
}
