package io.lockstep.client.internal.share;

import com.google.protobuf.ByteString;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusResponse;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.Optional;

/**
 * What one site has reported about a prefix.
 *
 * @param label names the site in messages, such as "the other site"
 * @param urls where peers reach the site
 */
record SiteSharingStatus(String label, ByteString prefix, List<String> urls, ShareStatusResponse response) {
    long clusterId() {
        return response.getHeader().getClusterId();
    }

    Optional<ShareStatus> status() {
        return response.getSharesList().stream()
                .filter(status -> status.getShare().getPrefix().equals(prefix))
                .findFirst();
    }

    Optional<Share> share() {
        return status().map(ShareStatus::getShare);
    }

    List<Peer> peers() {
        return share().map(Share::getPeersList).orElse(List.of());
    }

    Optional<Peer> peer(String name) {
        return peers().stream().filter(peer -> peer.getSite().equals(name)).findFirst();
    }

    Optional<PeerLink> link(String name) {
        return status().stream()
                .flatMap(status -> status.getLinksList().stream())
                .filter(link -> link.getSite().equals(name))
                .findFirst();
    }

    /** Returns the peers whose links are off because this site was restored. */
    List<String> peersOff() {
        return peers().stream()
                .filter(peer -> peer.getCut() && peer.getRestored())
                .map(Peer::getSite)
                .toList();
    }

    /**
     * Keeps a restored site whose links are off from changing other sites, since it may be a spare copy.
     *
     * @throws ShareSetupPlanner.Refused if this site was restored and its links are off
     */
    void requireLinksOn() {
        if (!peersOff().isEmpty()) {
            throw new ShareSetupPlanner.Refused(
                    label + " was restored and its links are off, so it must not change its peers:"
                            + " if it replaces its original, first run \"kv site heal\" there; if it is a spare copy, first run"
                            + " \"kv site unshare " + ShellQuoting.of(prefix) + " --force\" there");
        }
    }

    /** Returns whether the site has keys, or may have deleted keys that another site would bring back. */
    boolean hasData() {
        return response.getHasProbedKeys()
                || share().filter(share -> share.getSequence() > 0).isPresent();
    }

    /**
     * Returns whether another site's record of a peer describes this site. A restored site may have a new cluster id
     * and new endpoints; it is recognized because the two sites know each other by name.
     */
    boolean is(Peer peer, SiteSharingStatus knownBy) {
        boolean sameName =
                share().filter(share -> share.getSite().equals(peer.getSite())).isPresent();
        // Clusters with equal settings have equal ids. But a site that does not share the prefix serves no link.
        boolean mayHaveLeft = share().isEmpty()
                && clusterId() != knownBy.clusterId()
                && knownBy.link(peer.getSite()).filter(PeerLink::getConnected).isEmpty();
        return (peer.getClusterId() == clusterId() && (sameName || mayHaveLeft))
                || TlsPolicy.overlap(peer.getEndpointsList(), urls)
                || (sameName
                        && knownBy.share()
                                .flatMap(share -> peer(share.getSite()))
                                .isPresent());
    }

    /** Returns whether the site was rolled back to an earlier state, which this peer has not accepted. */
    boolean isOutdatedFor(String name) {
        return share().filter(Share::getSetBack).isPresent()
                || peer(name).filter(Peer::getRestored).isPresent();
    }

    /** Returns what keeps the peer's changes from arriving at this site, or empty if they arrive. */
    Optional<String> problemWith(String name) {
        if (peer(name).filter(Peer::getCut).isPresent()) {
            return Optional.of("it is cut; run \"kv site heal " + name + "\" there");
        }
        PeerLink link = link(name).orElse(PeerLink.getDefaultInstance());
        if (!link.getProblem().isEmpty()) {
            return Optional.of(link.getProblem());
        }
        return link.getConnected() && !link.getStopped() ? Optional.empty() : Optional.of("the peer has not answered");
    }

    /** Returns whether the link to the peer stays down until an operator acts. */
    boolean isStopped(String name) {
        return peer(name).filter(Peer::getCut).isPresent()
                || link(name).filter(PeerLink::getStopped).isPresent();
    }
}
