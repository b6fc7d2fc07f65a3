package io.lockstep.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The promotion of a standby whose source was lost. Times are {@link System#nanoTime}.
 *
 * @param nodes the number of nodes of the first site; higher node numbers belong to the second site
 * @param ofFirstSite whether the first site was the one promoted
 * @param sharedRevision the newest revision that the standby had received
 * @param skipped how many revisions the new primary skipped, because the old one may have used them
 * @param sentNanos just before the promotion was requested
 * @param endedNanos when the old primary had noticed the promotion and stopped accepting writes, or {@link #NEVER}
 * @param followsNanos when the old primary had become a standby, or {@link #NEVER}
 * @param lost the changes that the old primary lists as missing from the new one, in order
 */
public record Promotion(
        int nodes,
        boolean ofFirstSite,
        long sharedRevision,
        long skipped,
        long sentNanos,
        long endedNanos,
        long followsNanos,
        List<Lost> lost) {
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * One change that the promotion lost.
     *
     * @param after null if the key was deleted
     * @param before null if the key did not exist
     */
    public record Lost(
            long revision,
            String key,
            @Nullable KeyVersion after,
            @Nullable KeyVersion before) {}

    public Promotion {
        lost = List.copyOf(lost);
    }

    public boolean isOfOldPrimary(Operation operation) {
        return ofFirstSite ? operation.node() > nodes : operation.node() <= nodes;
    }

    /** Returns whether the old primary may have answered this operation while the other site was already leading. */
    public boolean wasAlone(Operation operation) {
        return isOfOldPrimary(operation)
                && operation.returnedNanos() > sentNanos
                && operation.invokedNanos() < followsNanos;
    }

    /** Whether this revision is one that the new primary skipped, so that only the old primary may have used it. */
    public boolean leftOut(long revision) {
        return revision > sharedRevision && revision < sharedRevision + skipped;
    }
}
