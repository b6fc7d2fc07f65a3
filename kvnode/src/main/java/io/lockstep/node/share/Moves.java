package io.lockstep.node.share;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.List;

/**
 * Decides how a site follows a peer that has moved to another cluster. Pure functions.
 *
 * <p>A site sends its password to a peer's endpoints, and merges what it gets there. A pull needs only the permission
 * to read, so the endpoints that it names count only with a pass, whose hash an earlier page of the peer has brought.
 * They are stored once a page from there is merged.
 */
public final class Moves {
    private Moves() {}

    /** Whether this site can store a peer's new endpoints. */
    public static boolean arePossible(Share share) {
        return Proof.isKept(share);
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

    /** Whether an admitted pull comes from a successor of the cluster that this record of the caller describes. */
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

    /** Notes how the peer will identify itself, and where the page came from. */
    static void follow(Peer.Builder peer, Page page) {
        peer.setPassHash(page.getPassHash());
        List<String> before = List.copyOf(peer.getEndpointsList());
        if (page.getFoundAtCount() > 0 && !before.equals(page.getFoundAtList())) {
            peer.clearEarlierEndpoints().addAllEarlierEndpoints(before);
            peer.clearEndpoints().addAllEndpoints(page.getFoundAtList());
        }
    }
}
