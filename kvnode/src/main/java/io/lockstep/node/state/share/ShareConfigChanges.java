package io.lockstep.node.state.share;

import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Terms;
import java.util.List;

/**
 * Applies an operator's changes of peers and settings to a prefix's record. Pure functions that throw SHARE_REFUSED.
 */
final class ShareConfigChanges {
    private ShareConfigChanges() {}

    static Share expel(Share share, String site) {
        Peer peer = named(share, site);
        Share.Builder next = share.toBuilder().removePeers(share.getPeersList().indexOf(peer));
        if (next.getPeersCount() == 0 && share.getStage() == Share.Stage.COPYING && !share.getCopied()) {
            throw ShareErrorMessages.refused("site " + share.getSite() + " is still becoming a copy of site " + site
                    + ": wait for that, or run " + ShareErrorMessages.unshare(share) + " --force");
        }
        if (peer.getOrigin() != 0) {
            Peer expelled =
                    Peer.newBuilder().setSite(site).setOrigin(peer.getOrigin()).build();
            next.clearExpelled().addAllExpelled(SharePeerLists.appended(share.getExpelledList(), expelled));
        }
        return SiteRollbackDetector.remember(next, peer).build();
    }

    static Share setLinks(Share share, SetLinks links) {
        List<Peer> peers = links.getSitesCount() == 0
                ? share.getPeersList()
                : links.getSitesList().stream().map(site -> named(share, site)).toList();
        Share.Builder next = share.toBuilder();
        peers.forEach(peer ->
                SharePeerLists.put(next, peer.toBuilder().setCut(links.getCut()).build()));
        return next.build();
    }

    static Share setTerms(Share share, Terms terms, long wallMillis) {
        ShareJoinRules.requireValid(terms);
        Share.Builder next = share.toBuilder().setRule(terms.getRule()).setRetentionMillis(terms.getRetentionMillis());
        return next.build().equals(share)
                ? share
                : next.setTermsChangedMillis(wallMillis).build();
    }

    static Share acceptClock(Share share, String site) {
        return SharePeerLists.put(
                        share.toBuilder(),
                        named(share, site).toBuilder().setClockAccepted(true).build())
                .build();
    }

    private static Peer named(Share share, String site) {
        return SharePeerLists.find(share, site)
                .orElseThrow(() -> ShareErrorMessages.refused("the prefix "
                        + ShareErrorMessages.shellWord(share.getPrefix()) + " is not shared with a site named "
                        + ShareErrorMessages.shellWord(site) + ": kv site status lists the peers"));
    }
}
