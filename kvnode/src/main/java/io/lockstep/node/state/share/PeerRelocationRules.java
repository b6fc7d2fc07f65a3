package io.lockstep.node.state.share;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.List;

/**
 * Decides whether a site trusts the new endpoints of a peer that has moved to another cluster. Pure functions.
 *
 * <p><b>Problem.</b> A site sends its password to a peer's endpoints, and merges the rows that it gets there. A peer
 * announces new endpoints in its pulls, but anybody with read permission can send a pull.
 *
 * <p><b>Rule.</b> Announced endpoints are tried only if the pull carries the peer's <i>pass</i>, a secret token. The
 * site knows the token's hash from an earlier page of that peer. The endpoints are stored once a page from them has
 * been merged.
 */
public final class PeerRelocationRules {
    private PeerRelocationRules() {}

    /** Whether this site can store a peer's new endpoints. */
    public static boolean arePossible(Share share) {
        return SiteRollbackDetector.isEnabled(share);
    }

    static ByteString pass(Share share, Peer peer) {
        return share.getSecret().isEmpty()
                ? ByteString.EMPTY
                : hash(share.getSecret().concat(peer.getSiteBytes()));
    }

    static ByteString hash(ByteString bytes) {
        return ByteString.copyFrom(
                Hashing.sha256().hashBytes(bytes.toByteArray()).asBytes());
    }

    /** Whether an admitted pull announces a move: it has the caller's pass, but a new cluster id or origin. */
    public static boolean isAnnounced(PullRequest request, Peer caller) {
        return (request.getClusterId() != caller.getClusterId() || request.getOrigin() != caller.getOrigin())
                && !request.getPass().isEmpty()
                && hash(request.getPass()).equals(caller.getPassHash());
    }

    /** Returns as many of the endpoints as a record may hold. */
    public static List<String> bounded(List<String> endpoints) {
        return endpoints.stream()
                .filter(url -> !url.isEmpty() && url.length() <= ShareLimits.MAX_ENDPOINT_CHARS)
                .limit(ShareLimits.MAX_ENDPOINTS)
                .toList();
    }

    /** Stores the hash of the peer's pass, and the endpoints from which the page came. */
    static void follow(Peer.Builder peer, Page page) {
        peer.setPassHash(page.getPassHash());
        List<String> before = List.copyOf(peer.getEndpointsList());
        if (page.getFoundAtCount() > 0 && !before.equals(page.getFoundAtList())) {
            peer.clearEarlierEndpoints().addAllEarlierEndpoints(before);
            peer.clearEndpoints().addAllEndpoints(page.getFoundAtList());
        }
    }
}
