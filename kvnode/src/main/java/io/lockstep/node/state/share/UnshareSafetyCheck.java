package io.lockstep.node.state.share;

import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import java.util.function.Predicate;

/**
 * Checks that no write or conflict is silently lost when a site drops the rows of a prefix, because it stops sharing or
 * becomes a standby. Each method throws SHARE_REFUSED.
 */
record UnshareSafetyCheck(ShareRows rows, Share share) {
    /**
     * A site that leaves keeps its visible keys. The peers must have the writes made here; other writes reach them from
     * other sites.
     */
    void requireMayLeave() {
        String otherwise = "add --force to stop sharing anyway";
        requireNoConflicts(otherwise);
        requireConfirmed(this::hasOwnVersion, otherwise);
    }

    /**
     * A site that begins to follow loses its keys too, so the peers must have all its rows.
     *
     * @param yields whether this is a planned switch; the new leading site then gets the conflicts from the peers
     */
    void requireMayFollow(boolean yields) {
        String otherwise = "run " + ShareErrorMessages.unshare(share) + " --force first";
        if (!yields || share.getPeersCount() == 0) {
            requireNoConflicts(otherwise);
        }
        requireConfirmed(change -> true, otherwise);
    }

    private void requireNoConflicts(String otherwise) {
        if (share.getConflicts() > 0) {
            String prefix = ShareErrorMessages.shellWord(share.getPrefix());
            throw ShareErrorMessages.refused(
                    "site " + share.getSite() + " would drop the open conflicts below " + prefix + " ("
                            + share.getConflicts() + "): resolve those that kv conflicts list " + prefix + " shows, or "
                            + otherwise);
        }
    }

    private void requireConfirmed(Predicate<Entry> matters, String otherwise) {
        String prefix = ShareErrorMessages.shellWord(share.getPrefix());
        if (share.getStage() != Share.Stage.READY) {
            throw ShareErrorMessages.refused("the first connection of site " + share.getSite() + " for " + prefix
                    + " is not complete: wait until kv site status shows that it is, or " + otherwise);
        }
        for (Peer peer : share.getPeersList()) {
            if (lacks(peer, matters)) {
                throw ShareErrorMessages.refused("site " + peer.getSite() + " has not confirmed all changes of site "
                        + share.getSite() + " below " + prefix + ": stop writing there and try again once kv site"
                        + " status shows the link as connected, or " + otherwise);
            }
        }
    }

    /** Whether the peer lacks a change that matters. If it lags by more rows than one scan covers, that is assumed. */
    private boolean lacks(Peer peer, Predicate<Entry> matters) {
        int scanned = 0;
        for (Entry change : rows.takeAfter(Index.CHANGES, peer.getConfirmed(), ShareLimits.SCANNED_ROWS, any -> true)) {
            if (!PullPageBuilder.isEcho(share, change, peer.getOrigin()) && matters.test(change)) {
                return true;
            }
            scanned++;
        }
        return scanned == ShareLimits.SCANNED_ROWS;
    }

    private boolean hasOwnVersion(Entry change) {
        return rows.row(change.key(), null).row().getVersionsList().stream()
                .anyMatch(version -> version.getSite().equals(share.getSite()));
    }
}
