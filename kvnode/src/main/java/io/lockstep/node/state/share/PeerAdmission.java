package io.lockstep.node.state.share;

import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides whether a site exchanges rows with a peer. The same rules check the peer's pulls and its pages, so a refused
 * peer neither receives nor delivers rows.
 *
 * <p><b>Problem.</b> A site eventually removes its tombstones. A peer that has missed one still has the deleted
 * version, which would then look like a new write. That happens to a peer that was expelled, or restored from a backup.
 *
 * <p><b>Rule 5.</b> The peer presents its record of this site, and is refused if its position is before the newest
 * removed tombstone. If this site was restored, a position in its earlier history counts only up to the backup.
 *
 * @param share this site's record
 * @param peer this site's record of the peer
 * @param origin the origin that the peer has now
 * @param known the peer's record of this site
 */
record PeerAdmission(Share share, Peer peer, long origin, Peer known) {
    /** @throws KvException.Rejected SHARE_REFUSED if the site is no peer */
    static PeerAdmission of(Share share, String site, long origin, Peer known) {
        Peer peer = SharePeerLists.find(share, site)
                .orElseThrow(() -> ShareErrorMessages.refused("site " + share.getSite() + " does not share "
                        + ShareErrorMessages.shellWord(share.getPrefix()) + " with a site named "
                        + ShareErrorMessages.shellWord(site) + ": at site "
                        + ShareErrorMessages.shellWord(site) + ", run "
                        + ShareErrorMessages.share(share, known.getEndpointsList())));
        return new PeerAdmission(share, peer, origin, known);
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    void require() {
        String here = share.getSite();
        String there = peer.getSite();
        if (peer.getCut()) {
            String why = peer.getRestored() ? " was restored, and has not turned on" : " has cut";
            throw ShareErrorMessages.refused("site " + here + why + " its link to site " + there + ": at site " + here
                    + ", run kv site heal " + there);
        }
        if (peer.getFormerList().stream().anyMatch(former -> former.getOrigin() == origin)) {
            throw ShareErrorMessages.refused("two clusters claim to be site " + there + ", and site " + here
                    + " has continued with the newer one: stop one of them; if the older one is to stay, then "
                    + ShareErrorMessages.rejoin(share, there, known.getEndpointsList()));
        }
        if (share.getSetBack() || SiteRollbackDetector.showsRollback(known, share)) {
            throw ShareErrorMessages.refused("site " + here + " has lost changes that a peer"
                    + " got from it, as if its disks were rolled back: "
                    + ShareErrorMessages.rejoin(share, here, peer.getEndpointsList()));
        }
        if (hasMissedDeletions()) {
            throw ShareErrorMessages.refused("site " + there + " has missed deletions that site " + here
                    + " has forgotten: " + ShareErrorMessages.rejoin(share, there, known.getEndpointsList()));
        }
    }

    private boolean hasMissedDeletions() {
        // Until this site learns a peer's new origin, it removes tombstones that only the old origin has confirmed.
        if (known.getJoining() && peer.getOrigin() != 0) {
            return false;
        }
        OptionalLong reached = reached();
        if (reached.isPresent()) {
            return reached.getAsLong() < share.getForgotten();
        }
        // The peer knows nothing of this history. That is harmless, unless it was away while tombstones were removed.
        boolean isAccepted = origin != 0 && origin == peer.getOrigin();
        return wasAway() && !isAccepted && (share.getForgotten() > 0 || share.getLacksDeletions());
    }

    private boolean wasAway() {
        return known.getRestored()
                || share.getExpelledList().stream().anyMatch(expelled -> expelled.getOrigin() == origin);
    }

    /** Returns up to which of this site's sequence numbers the peer has all deletions, if it knows this history. */
    private OptionalLong reached() {
        List<VersionId> history = new ArrayList<>(share.getFormerList());
        history.add(VersionVectorMerge.id(share.getOrigin(), share.getSequence()));
        return SharePeerLists.positions(known).stream()
                .flatMapToLong(position -> history.stream()
                        .filter(part -> part.getOrigin() == position.getOrigin())
                        .mapToLong(part -> Math.min(part.getNumber(), position.getNumber())))
                .max();
    }

    /** Checks what only a pull must satisfy. */
    void requireForPull(PullRequest request) {
        if (!known.getSite().equals(share.getSite())) {
            throw ShareErrorMessages.refused("the endpoints of site " + ShareErrorMessages.shellWord(known.getSite())
                    + " lead to site " + share.getSite() + ": at site " + peer.getSite()
                    + ", run kv site share with the right ones");
        }
        if (request.getRuleValue() != share.getRuleValue()
                || request.getRetentionMillis() != share.getRetentionMillis()) {
            String terms = ShareErrorMessages.terms(share.getRule(), share.getRetentionMillis());
            throw ShareErrorMessages.refused(
                    "site " + share.getSite() + " shares with " + terms + ", and site " + peer.getSite()
                            + " with " + ShareErrorMessages.terms(request.getRule(), request.getRetentionMillis())
                            + ": use the same settings at all sites, for example with "
                            + ShareErrorMessages.changeTerms(share) + " "
                            + terms);
        }
        require();
        if (known.getJoining()) {
            requireAcceptedByOthers();
        }
    }

    /** A joining peer can't tell whether a restored site has missed deletions, and would pass its rows on. */
    private void requireAcceptedByOthers() {
        for (Peer other : share.getPeersList()) {
            if (other.getRestored() && !other.getSite().equals(peer.getSite())) {
                throw ShareErrorMessages.refused(
                        "site " + share.getSite() + " was restored, and serves a joining site only after" + " site "
                                + other.getSite() + " has accepted it: see kv site status at site " + share.getSite());
            }
        }
    }
}
