package io.lockstep.node.state.share;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;

/** Decides what a site asks a peer for, and what the peer's page does to the prefix's record. Pure functions. */
public final class PullRules {
    private PullRules() {}

    /** Returns the request for the next page. The caller may add how long to wait. */
    public static PullRequest request(Share share, Peer peer) {
        return PullRequest.newBuilder()
                .setPrefix(share.getPrefix())
                .setSite(share.getSite())
                .setOrigin(share.getOrigin())
                .setRuleValue(share.getRuleValue())
                .setRetentionMillis(share.getRetentionMillis())
                .setKnown(peer)
                .setPass(PeerRelocationRules.pass(share, peer))
                .build();
    }

    /** Whether the page is worth proposing. That includes a page that would be refused, so that the link learns why. */
    public static boolean changesAnything(Share share, Page page) {
        try {
            requireMergeable(share, page);
            return page.getRowsCount() > 0 || !after(share, page).equals(share);
        } catch (KvException.Rejected e) {
            return e.error() != KvError.SHARE_PAGE_LATE;
        }
    }

    /**
     * Whether the page is the first evidence that this site's disks were rolled back. That must be stored, so that the
     * site also refuses the peers that have no such evidence.
     */
    static boolean revealsRollback(Share share, Page page) {
        return !share.getSetBack() && SiteRollbackDetector.showsRollback(page.getReceiver(), share);
    }

    /** @throws KvException.Rejected SHARE_PAGE_LATE, SHARE_REFUSED */
    static void requireMergeable(Share share, Page page) {
        PeerAdmission admission = PeerAdmission.of(share, page.getSite(), page.getOrigin(), page.getReceiver());
        if (isLate(share, admission.peer(), page)) {
            throw new KvException.Rejected(KvError.SHARE_PAGE_LATE);
        }
        admission.require();
        requireNoDuplicateSite(share, admission.peer(), page);
        if (page.getCopying() && share.getStage() == Share.Stage.COPYING && share.getPeersCount() == 1) {
            throw ShareErrorMessages.refused(
                    "sites " + share.getSite() + " and " + page.getSite() + " each wait to become a copy"
                            + " of the other: at the site whose keys should stay, run kv site share with --merge");
        }
    }

    /** Rule 4: a page must continue at the stored position. An older page may revive a key whose tombstone is gone. */
    private static boolean isLate(Share share, Peer peer, Page page) {
        boolean continues = page.getOrigin() == peer.getOrigin();
        return page.getOrigin() == 0
                || (page.hasAskedBy() && page.getAskedBy() != share.getOrigin())
                || (page.hasKnownOrigin() && page.getKnownOrigin() != peer.getOrigin())
                || page.getAfter() != (continues ? peer.getPosition() : 0)
                || (continues && page.getUpTo() == page.getAfter() && confirmedBy(share, page) < peer.getConfirmed());
    }

    /**
     * Stops the link while the peer keeps getting changes from another cluster with this site's name. This cluster's
     * writes would reach nobody, although its link would look healthy.
     */
    private static void requireNoDuplicateSite(Share share, Peer peer, Page page) {
        Peer known = page.getReceiver();
        if (peer.hasRival()
                && known.getOrigin() == peer.getRival().getOrigin()
                && known.getPosition() > peer.getRival().getNumber()) {
            throw ShareErrorMessages.refused(
                    "two clusters claim to be site " + share.getSite() + ", and site " + peer.getSite()
                            + " gets its changes from the other one, at "
                            + ShareErrorMessages.shellWord(String.join(",", known.getEndpointsList()))
                            + ": at this one, run " + ShareErrorMessages.unshare(share)
                            + " --force; or stop the other one, and run "
                            + ShareErrorMessages.share(share, peer.getEndpointsList()));
        }
    }

    /**
     * Returns the sequence number up to which the page's sender has all changes of this site. That is its position as
     * of its last complete page. Its current position proves nothing: a row that changes again moves to a later page,
     * so the sender may have passed the row's old number without receiving the row.
     */
    private static long confirmedBy(Share share, Page page) {
        return knowsThisSite(share, page) ? page.getReceiver().getCaughtUp() : 0;
    }

    /** Whether the page's sender knows this site's current origin, and not an earlier one with the same site name. */
    private static boolean knowsThisSite(Share share, Page page) {
        return share.getOrigin() != 0 && page.getReceiver().getOrigin() == share.getOrigin();
    }

    /** Returns the record with the page's positions and confirmations. The page must be mergeable. */
    static Share after(Share share, Page page) {
        Peer before = SharePeerLists.find(share, page.getSite()).orElseThrow();
        Peer.Builder peer = page.getOrigin() == before.getOrigin() ? before.toBuilder() : withNewOrigin(before);
        peer.setClusterId(page.getClusterId())
                .setOrigin(page.getOrigin())
                .setPosition(page.getUpTo())
                .setConfirmed(Math.max(peer.getConfirmed(), confirmedBy(share, page)))
                .setJoining(before.getJoining() && !knowsThisSite(share, page))
                .setRestored(false);
        if (SiteRollbackDetector.isEnabled(share)) {
            PeerRelocationRules.follow(SiteRollbackDetector.read(peer, before, page), page);
        }
        Peer known = page.getReceiver();
        if (known.getOrigin() == 0 || knowsThisSite(share, page)) {
            peer.clearRival();
        } else {
            peer.setRival(VersionVectorMerge.id(known.getOrigin(), known.getPosition()));
        }
        if (page.getForgotten() > Math.max(peer.getPosition(), peer.getFloor())) {
            // The peer has admitted this site, so this site does not need the tombstones that the peer has removed.
            peer.setFloor(page.getForgotten());
        }
        Share.Builder next = share.toBuilder();
        if (before.getJoining() && (page.getForgotten() > 0 || page.getLacksDeletions())) {
            next.setLacksDeletions(true);
        }
        if (page.getComplete()) {
            // Only after a complete page does this site have everything that the peer wrote before it merged the rows
            // that it confirms.
            peer.setSettled(Math.max(peer.getSettled(), confirmedBy(share, page)))
                    .setCaughtUp(page.getUpTo())
                    .setClockAccepted(false);
            next.setCopied(share.getCopied() || (share.getStage() == Share.Stage.COPYING && !page.getCopying()));
        }
        return SharePeerLists.put(next, peer.build()).build();
    }

    /** Rule 6: a peer with a new origin may lack anything, and is read from its start. */
    private static Peer.Builder withNewOrigin(Peer peer) {
        return peer.toBuilder()
                .clearFormer()
                .addAllFormer(SharePeerLists.positions(peer))
                .clearFloor()
                .clearCaughtUp()
                .clearConfirmed()
                .clearSettled();
    }
}
