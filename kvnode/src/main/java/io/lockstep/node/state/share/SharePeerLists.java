package io.lockstep.node.state.share;

import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareOrBuilder;
import io.lockstep.proto.share.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds and replaces the peers in a prefix's record. */
final class SharePeerLists {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,32}");

    private SharePeerLists() {}

    static boolean isName(String site) {
        return NAME.matcher(site).matches();
    }

    static Optional<Peer> find(ShareOrBuilder share, String site) {
        return share.getPeersList().stream()
                .filter(peer -> peer.getSite().equals(site))
                .findAny();
    }

    /** Adds the peer, or replaces the one with its name. */
    static Share.Builder put(Share.Builder share, Peer peer) {
        for (int i = 0; i < share.getPeersCount(); i++) {
            if (share.getPeers(i).getSite().equals(peer.getSite())) {
                return share.setPeers(i, peer);
            }
        }
        return share.addPeers(peer);
    }

    /** Returns, for each origin of the peer, the sequence number up to which this site has all its deletions. */
    static List<VersionId> positions(Peer peer) {
        return peer.getOrigin() == 0
                ? peer.getFormerList()
                : appended(
                        peer.getFormerList(),
                        VersionVectorMerge.id(peer.getOrigin(), Math.max(peer.getPosition(), peer.getFloor())));
    }

    /** Appends to a list of earlier origins or peers, and drops the oldest ones beyond the bound. */
    static <T> List<T> appended(List<T> list, T newest) {
        List<T> all = new ArrayList<>(list);
        all.add(newest);
        return all.subList(Math.max(0, all.size() - ShareLimits.MAX_FORMER), all.size());
    }
}
