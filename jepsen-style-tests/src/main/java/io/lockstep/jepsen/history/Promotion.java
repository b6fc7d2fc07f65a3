package io.lockstep.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The standby was promoted while the site that it followed was lost. Times are of the harness' clock.
 *
 * @param nodes those of the first site are numbered up to this
 * @param ofFirstSite whether the first site was promoted, so that the old primary is the second one
 * @param sharedRevision the newest that the standby had of the other site
 * @param skipped how many revisions are left out, as the old primary may have used them
 * @param sentNanos before it was asked for
 * @param endedNanos when the old primary had noticed, and took no more writes; {@link #NEVER} if it did not
 * @param followsNanos when the old primary had become a standby; {@link #NEVER} if it did not
 * @param lost what the old primary says that the new one lacks, in order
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
     * One change.
     *
     * @param after null: the key was deleted
     * @param before null: there was none
     */
    public record Lost(
            long revision,
            String key,
            @Nullable Version after,
            @Nullable Version before) {}

    public Promotion {
        lost = List.copyOf(lost);
    }

    public boolean isOfOldPrimary(Operation operation) {
        return ofFirstSite ? operation.node() > nodes : operation.node() <= nodes;
    }

    /** Whether the old primary may have answered without the other site, though that led already. */
    public boolean wasAlone(Operation operation) {
        return isOfOldPrimary(operation)
                && operation.returnedNanos() > sentNanos
                && operation.invokedNanos() < followsNanos;
    }

    /** Whether only the old primary may have used this revision. */
    public boolean leftOut(long revision) {
        return revision > sharedRevision && revision < sharedRevision + skipped;
    }
}
