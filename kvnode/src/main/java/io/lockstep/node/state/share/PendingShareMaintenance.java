package io.lockstep.node.state.share;

import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Share;
import java.util.List;

/**
 * Finds the maintenance that is due for one prefix at a given time: keys to adopt, and old conflicts and tombstones to
 * remove. {@link ShareGarbageCollector} carries it out, in the command {@code tend_share}.
 */
record PendingShareMaintenance(ShareRows rows, Share share, long wallMillis) {
    boolean exists() {
        return share.getOrigin() == 0
                || (SiteRollbackDetector.isEnabled(share) && share.getSecret().isEmpty())
                || hasKeysWithoutRows()
                || oldConflicts(1).iterator().hasNext()
                || oldDeletions(1).iterator().hasNext();
    }

    /** Whether the keys that existed before the prefix was shared can be adopted or discarded now. */
    boolean hasKeysWithoutRows() {
        return share.getStage() == Share.Stage.ADOPTING || share.getCopied();
    }

    /**
     * Rule 7: under NEWEST, a hidden version is dropped once it has been a conflict for the retention period. That
     * period restarts when the rule or the retention changes.
     */
    Iterable<Entry> oldConflicts(int most) {
        return share.getRule() == ConflictRule.KEEP
                        || share.getConflicts() == 0
                        || !isOld(share.getTermsChangedMillis())
                ? List.of()
                : rows.takeAfter(Index.AGING_CONFLICTS, 0, most, conflict -> isOld(conflict.number()));
    }

    /**
     * Rule 5: a tombstone is removed once every peer has confirmed it and the retention has passed. Tombstones are
     * removed in the order of their sequence numbers, so that one number says which are gone.
     */
    Iterable<Entry> oldDeletions(int most) {
        if (share.getDeletions() == 0) {
            return List.of();
        }
        long excess = share.getDeletions() - ShareLimits.MANY_DELETIONS;
        return rows.takeAfter(
                Index.DELETIONS,
                share.getForgotten(),
                excess > 0 ? (int) Math.min(most, excess) : most,
                deletion -> isConfirmed(deletion.number()) && (excess > 0 || isOld(deletion.note())));
    }

    private boolean isConfirmed(long sequence) {
        return share.getPeersList().stream().allMatch(peer -> peer.getSettled() >= sequence);
    }

    boolean isOld(long sinceMillis) {
        return wallMillis - sinceMillis >= share.getRetentionMillis();
    }
}
