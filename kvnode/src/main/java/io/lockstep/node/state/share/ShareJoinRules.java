package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Terms;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Decides what a {@code Join} and a restore do to a prefix's record. Pure functions. */
public final class ShareJoinRules {
    private static final String UNKNOWN_RULE =
            "this site does not know the request's rule for conflicts or for existing keys: update its software";

    private ShareJoinRules() {}

    /**
     * Returns the record of a prefix that this site begins to share, still without peers and origin.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    static Share first(List<Share> shares, ByteString prefix, Join join) {
        require(
                !prefix.isEmpty() && prefix.size() <= ShareLimits.MAX_PREFIX_BYTES,
                "a shared prefix must have 1 to " + ShareLimits.MAX_PREFIX_BYTES + " bytes, but this one has "
                        + prefix.size());
        for (Share other : shares) {
            require(
                    !prefix.startsWith(other.getPrefix()) && !other.getPrefix().startsWith(prefix),
                    "the prefix " + ShareErrorMessages.shellWord(prefix) + " overlaps the shared prefix "
                            + ShareErrorMessages.shellWord(other.getPrefix()) + ": choose another one, or first run "
                            + ShareErrorMessages.unshare(other));
        }
        require(join.getPeersCount() > 0, "no site to share with is given: name one with --with");
        int slot = IntStream.range(0, ShareLimits.MAX_PREFIXES)
                .filter(free -> shares.stream().noneMatch(other -> other.getSlot() == free))
                .findFirst()
                .orElseThrow(() -> ShareErrorMessages.refused("this site shares " + ShareLimits.MAX_PREFIXES
                        + " prefixes already, which is the limit: end one with kv site unshare"));
        return Share.newBuilder()
                .setPrefix(prefix)
                .setSlot(slot)
                .setSite(join.getSite())
                .setRuleValue(join.getRuleValue())
                .setRetentionMillis(retentionOf(join))
                .setStage(Share.Stage.ADOPTING)
                .build();
    }

    private static long retentionOf(Join join) {
        return join.getRetentionMillis() == 0 ? ShareLimits.DEFAULT_RETENTION_MILLIS : join.getRetentionMillis();
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    public static void requireValid(Join join) {
        require(join.getKeys() != Join.Keys.UNRECOGNIZED, UNKNOWN_RULE);
        requireValid(Terms.newBuilder()
                .setRuleValue(join.getRuleValue())
                .setRetentionMillis(retentionOf(join))
                .build());
        requireName(join.getSite());
        Set<String> names = new TreeSet<>(List.of(join.getSite()));
        for (Peer peer : join.getPeersList()) {
            requireName(peer.getSite());
            require(
                    names.add(peer.getSite()),
                    "two sites are named " + peer.getSite()
                            + ": give them different names with --name and --their-name");
            require(
                    peer.getEndpointsCount() > 0
                            && peer.getEndpointsCount() <= ShareLimits.MAX_ENDPOINTS
                            && peer.getEndpointsList().stream()
                                    .allMatch(url -> !url.isEmpty() && url.length() <= ShareLimits.MAX_ENDPOINT_CHARS),
                    "site " + peer.getSite() + " needs 1 to " + ShareLimits.MAX_ENDPOINTS + " endpoints of 1 to "
                            + ShareLimits.MAX_ENDPOINT_CHARS + " characters each");
        }
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    public static void requireValid(Terms terms) {
        require(terms.getRule() != ConflictRule.UNRECOGNIZED, UNKNOWN_RULE);
        require(
                terms.getRetentionMillis() > 0 && terms.getRetentionMillis() <= ShareLimits.MAX_RETENTION_MILLIS,
                "the retention must be positive and at most ten years, but is " + terms.getRetentionMillis() + " ms");
    }

    private static void requireName(String site) {
        require(
                SharePeerLists.isName(site),
                "a site's name must have 1 to 32 letters, digits, dots, dashes or underscores, but is "
                        + ShareErrorMessages.shellWord(site));
    }

    /**
     * Returns the record after the Join. Its origin is 0 if the site begins a new history.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    static Share after(Share share, Join join) {
        requireSameTerms(share, join);
        Share.Builder next = switch (join.getKeys()) {
            case OWN, UNRECOGNIZED -> share.toBuilder();
            case MERGE -> merging(share, join);
            case COPY -> dropsRows(share, join) ? copying(share, join) : share.toBuilder();
        };
        boolean isUnproven = mayHaveMissedDeletions(next);
        for (Peer given : join.getPeersList()) {
            Peer added = joining(given)
                    .setJoining(!isUnproven)
                    .setRestored(isUnproven)
                    .build();
            Peer peer = SharePeerLists.find(next, given.getSite()).orElse(added);
            SharePeerLists.put(
                    next,
                    peer.toBuilder()
                            .clearEndpoints()
                            .addAllEndpoints(given.getEndpointsList())
                            .build());
        }
        require(
                next.getPeersCount() <= ShareLimits.MAX_PEERS,
                "a prefix is shared with at most " + ShareLimits.MAX_PEERS + " other sites: remove one with "
                        + ShareErrorMessages.unshare(share) + " --peer NAME");
        return next.build();
    }

    /**
     * Whether the site was restored, and not all its peers have accepted it since. Then even a peer that the backup
     * does not name must treat it as restored, because a newcomer is not checked for missed deletions.
     */
    private static boolean mayHaveMissedDeletions(Share.Builder share) {
        return share.getPeersCount() == 0
                ? share.getFormerCount() > 0
                : share.getPeersList().stream().anyMatch(Peer::getRestored);
    }

    /**
     * Whether the Join starts a copy; one that is in progress continues. A site that was rolled back drops its rows
     * even to merge, because its peers would mistake a version with a reused number for one that they have seen.
     */
    static boolean dropsRows(Share share, Join join) {
        if (share.getSetBack()) {
            return join.getKeys() != Join.Keys.OWN;
        }
        return join.getKeys() == Join.Keys.COPY && share.getStage() != Share.Stage.COPYING;
    }

    private static void requireSameTerms(Share share, Join join) {
        boolean mayRename =
                SiteRollbackDetector.isEnabled(share) && (join.getKeys() == Join.Keys.MERGE || dropsRows(share, join));
        require(
                mayRename || share.getSite().equals(join.getSite()),
                "this site shares " + ShareErrorMessages.shellWord(share.getPrefix()) + " under the name "
                        + share.getSite() + ", and not " + join.getSite() + ": use --name " + share.getSite());
        require(
                share.getRuleValue() == join.getRuleValue() && share.getRetentionMillis() == retentionOf(join),
                "site " + share.getSite() + " shares " + ShareErrorMessages.shellWord(share.getPrefix()) + " with "
                        + ShareErrorMessages.terms(share.getRule(), share.getRetentionMillis())
                        + ": use the same, or first run " + ShareErrorMessages.changeTerms(share) + " "
                        + ShareErrorMessages.terms(join.getRule(), retentionOf(join)));
    }

    /** The rows usually stay, so that only true differences become conflicts. */
    private static Share.Builder merging(Share share, Join join) {
        Share.Builder next =
                newHistory(share, join).setLacksDeletions(share.getLacksDeletions() || share.getForgotten() > 0);
        if (share.getSetBack()) {
            next.clearConflicts().clearDeletions().setLacksDeletions(true);
        }
        return share.getSetBack() || share.getStage() == Share.Stage.COPYING
                ? next.setStage(Share.Stage.ADOPTING).clearCopied().clearNextKey()
                : next;
    }

    private static Share.Builder copying(Share share, Join join) {
        return newHistory(share, join)
                .setStage(Share.Stage.COPYING)
                .clearCopied()
                .clearNextKey()
                .clearConflicts()
                .clearDeletions()
                .clearLacksDeletions();
    }

    /** The site joins all its peers as a newcomer, so neither side refuses the other because of removed tombstones. */
    private static Share.Builder newHistory(Share share, Join join) {
        Share.Builder next = share.toBuilder()
                .setSite(join.getSite())
                .clearOrigin()
                .clearFormer()
                .clearForgotten()
                .clearSetBack()
                .clearPeers()
                .clearExpelled();
        for (Peer peer : share.getPeersList()) {
            SiteRollbackDetector.remember(next, peer)
                    .addPeers(joining(peer)
                            .addAllEndpoints(peer.getEndpointsList())
                            .setCut(peer.getCut()));
        }
        for (Peer expelled : share.getExpelledList()) {
            if (join.getPeersList().stream().noneMatch(peer -> peer.getSite().equals(expelled.getSite()))) {
                next.addExpelled(expelled);
            }
        }
        return next;
    }

    private static Peer.Builder joining(Peer peer) {
        return Peer.newBuilder().setSite(peer.getSite()).setJoining(true);
    }

    /**
     * Rule 6: a restored site has lost writes whose numbers it must not use again, so it becomes a new origin. It pulls
     * everything again, its own lost writes included. Its old positions show which deletions it has.
     */
    static Share restored(Share share) {
        Share.Builder next = share.toBuilder().clearOrigin().clearCopied();
        if (share.getOrigin() != 0) {
            next.clearFormer()
                    .addAllFormer(SharePeerLists.appended(
                            share.getFormerList(), VersionVectorMerge.id(share.getOrigin(), share.getSequence())));
        }
        for (Peer.Builder peer : next.getPeersBuilderList()) {
            peer.setFloor(Math.max(peer.getFloor(), peer.getPosition()))
                    .clearPosition()
                    .clearCaughtUp()
                    .clearConfirmed()
                    .clearSettled()
                    .clearJoining()
                    .clearRival()
                    .setRestored(true);
        }
        return next.build();
    }

    private static void require(boolean possible, String otherwise) {
        if (!possible) {
            throw ShareErrorMessages.refused(otherwise);
        }
    }
}
