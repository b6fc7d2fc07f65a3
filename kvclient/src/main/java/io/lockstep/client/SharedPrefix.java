package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One shared prefix, as one site knows it.
 *
 * @param prefix the prefix of the shared keys
 * @param site this site's name among its peers
 * @param rule what happens to the losing versions of a conflict
 * @param retention how long deletions are remembered, and how long {@link Rule#NEWEST} lists a losing version
 * @param stage whether the site is still working through keys that existed before
 * @param progress the newest change at this site
 * @param conflicts the number of open conflicts
 * @param deletions the number of remembered deletions
 * @param droppedVersions the number of losing versions that were dropped because their key had too many
 * @param peers the other sites that share the prefix
 */
public record SharedPrefix(
        ByteString prefix,
        String site,
        Rule rule,
        Duration retention,
        Stage stage,
        Position progress,
        long conflicts,
        long deletions,
        long droppedVersions,
        List<Peer> peers) {

    /** What happens to a version that has lost against a newer, concurrent one. */
    public enum Rule {
        /** The version is listed as a conflict until the retention has passed. */
        NEWEST,
        /** The version is listed until somebody resolves the conflict. */
        KEEP;

        ConflictRule wire() {
            return this == KEEP ? ConflictRule.KEEP : ConflictRule.NEWEST;
        }
    }

    /** What a site is doing with the keys that it had before. It accepts writes meanwhile. */
    public enum Stage {
        /** Nothing is left to do. */
        READY,
        /** The keys are becoming writes of this site. */
        ADOPTING,
        /** The keys are being replaced with those of a peer. */
        COPYING
    }

    /**
     * A point in one site's changes of the prefix.
     *
     * @param origin the id (unsigned) of the site's history, which changes with a restore; 0 if it is not known yet
     * @param sequence counts the changes in that history
     */
    public record Position(long origin, long sequence) {
        /** Returns whether this point includes all changes up to the other one. */
        public boolean includes(Position other) {
            return origin == other.origin && sequence >= other.sequence;
        }
    }

    /**
     * Another site that shares the prefix, and this site's link to it.
     *
     * @param name the peer's name
     * @param site the peer's cluster id and endpoints
     * @param merged this site has merged all of the peer's changes up to here; it advances whenever the link catches up
     * @param confirmed the peer has merged this site's changes up to this {@link Position#sequence}
     * @param cut whether an operator has cut the link at this site
     * @param connected whether the peer has answered in the last seconds
     * @param behind this site has every write that the peer acknowledged at least this long ago; empty if no bound is
     *     proven
     * @param problem one line that says what is wrong with the link, and what to do
     * @param stopped whether the link stays down until an operator acts
     * @param receivedBytes how much this site's leader has received from the peer since it started
     * @param idle whether the link is not in use, because this site is a standby or has been superseded
     */
    public record Peer(
            String name,
            Site site,
            Position merged,
            long confirmed,
            boolean cut,
            boolean connected,
            Optional<Duration> behind,
            Optional<String> problem,
            boolean stopped,
            long receivedBytes,
            boolean idle) {

        static Peer of(io.lockstep.proto.share.Peer peer, ShareStatus status) {
            PeerLink link = status.getLinksList().stream()
                    .filter(each -> each.getSite().equals(peer.getSite()))
                    .findFirst()
                    .orElse(PeerLink.getDefaultInstance());
            return new Peer(
                    peer.getSite(),
                    new Site(
                            peer.getClusterId(),
                            peer.getEndpointsList().stream()
                                    .map(Endpoint::parse)
                                    .toList()),
                    new Position(peer.getOrigin(), peer.getCaughtUp()),
                    peer.getConfirmed(),
                    peer.getCut(),
                    link.getConnected(),
                    link.hasBehindMillis() ? Optional.of(Duration.ofMillis(link.getBehindMillis())) : Optional.empty(),
                    Optional.of(link.getProblem()).filter(text -> !text.isEmpty()),
                    link.getStopped(),
                    link.getReceivedBytes(),
                    link.getIdle());
        }

        /** Returns whether changes pass in both directions, or need not because the link is {@link #idle}. */
        public boolean works() {
            return idle || (connected && !cut && !stopped && problem.isEmpty());
        }
    }

    public SharedPrefix {
        peers = List.copyOf(peers);
    }

    /** Returns the peer with this name. */
    public Optional<Peer> peer(String name) {
        return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
    }

    static SharedPrefix of(ShareStatus status) {
        Share share = status.getShare();
        return new SharedPrefix(
                share.getPrefix(),
                share.getSite(),
                share.getRule() == ConflictRule.NEWEST ? Rule.NEWEST : Rule.KEEP,
                Duration.ofMillis(share.getRetentionMillis()),
                switch (share.getStage()) {
                    case READY -> Stage.READY;
                    // A stage from a later release is assumed to have work left.
                    case ADOPTING, UNRECOGNIZED -> Stage.ADOPTING;
                    case COPYING -> Stage.COPYING;
                },
                new Position(share.getOrigin(), share.getSequence()),
                share.getConflicts(),
                share.getDeletions(),
                share.getDroppedVersions(),
                share.getPeersList().stream().map(peer -> Peer.of(peer, status)).toList());
    }
}
