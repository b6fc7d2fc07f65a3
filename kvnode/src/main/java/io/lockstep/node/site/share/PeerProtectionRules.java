package io.lockstep.node.site.share;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.ProtectionGap;
import io.lockstep.proto.share.PullResponse;
import java.util.List;
import java.util.Optional;

/**
 * Compares this site's protection with that of its peers. Whoever may write a shared key at one site changes it at all,
 * so a gap at either end of a link matters to both. Pure.
 */
public final class PeerProtectionRules {
    private PeerProtectionRules() {}

    /** Returns a line for the operator about the first link that has a gap. */
    public static Optional<String> exposure(Protection here, List<PeerLink> links) {
        return links.stream()
                .filter(PeerLink::hasProtection)
                .flatMap(link -> exposure(here, link.getSite(), link.getProtection()).stream())
                .findFirst();
    }

    /**
     * Returns why a link must not merge this response. A running link continues despite a gap. It does not start with one,
     * nor start again after a restore of either site, which may have taken that site's users away.
     */
    static Optional<String> hold(Protection here, Peer peer, PullResponse response) {
        boolean isRunning =
                peer.getOrigin() != 0 && peer.getOrigin() == response.getPage().getOrigin() && !peer.getRestored();
        return isRunning || !response.hasProtection()
                ? Optional.empty()
                : exposure(here, peer.getSite(), response.getProtection());
    }

    private static Optional<String> exposure(Protection here, String peer, Protection there) {
        return ProtectionGap.ofPeers("this site", here, "site " + peer, there);
    }

    /** @throws KvException.Rejected SHARE_REFUSED unless all peers are known to have no auth */
    public static void requireMayDisableAuth(List<PeerLink> links) {
        for (PeerLink link : links) {
            if (!link.hasProtection() || link.getProtection().getUsers()) {
                throw new KvException.Rejected(
                        KvError.SHARE_REFUSED,
                        "site " + link.getSite() + (link.hasProtection() ? " has" : " may have")
                                + " auth enabled, and anybody could change its shared keys through this site: first run"
                                + " kv site unshare, or start this site's members with --site-allow-open");
            }
        }
    }
}
