package io.lockstep.node.share;

import io.lockstep.proto.mark.Mark;
import io.lockstep.proto.share.Head;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareOrBuilder;
import io.lockstep.proto.timeline.Marks;
import java.util.List;

/**
 * Proves that a site still has all that a peer has read of it. Pure functions.
 *
 * <p><b>Problem.</b> A site whose disks are set back keeps its origin, and uses its lost sequence numbers again. Its
 * peers would skip those changes.
 *
 * <p><b>Rule 8.</b> A page names the sender's newest change with its {@link Marks mark}. The peer stores this head and
 * presents it. What a site writes after a set-back has other marks, so the head never fits again.
 */
final class Proof {
    /** A peer that is away for more terms with changes is checked by its position only. */
    private static final int MAX_MARKS = 64;

    private Proof() {}

    /** Whether the site uses feature level 4. Rules that need the level ask this, since they see only the record. */
    static boolean isKept(ShareOrBuilder share) {
        return share.getMarksCount() > 0;
    }

    /** Returns the record with a new mark, and without those that all peers are past. */
    static Share begun(Share share, long mark) {
        long passed = share.getPeersList().stream()
                .mapToLong(Peer::getConfirmed)
                .min()
                .orElse(0);
        List<Mark> marks = Marks.begun(share.getMarksList(), mark, share.getSequence(), MAX_MARKS);
        while (marks.size() > 1 && marks.get(1).getAfter() < passed) {
            marks = marks.subList(1, marks.size());
        }
        return share.toBuilder().clearMarks().addAllMarks(marks).build();
    }

    static Head head(Share share) {
        return Head.newBuilder()
                .setMark(Marks.at(share.getMarksList(), share.getSequence()))
                .setSequence(share.getSequence())
                .build();
    }

    /** Whether a peer's record of this site names changes that this site does not have. Older peers have no head. */
    static boolean showsLoss(Peer known, Share share) {
        Head head = known.getHead();
        long mark = Marks.at(share.getMarksList(), head.getSequence());
        return known.getOrigin() == share.getOrigin()
                && (Math.max(known.getPosition(), head.getSequence()) > share.getSequence()
                        || (mark != 0 && mark != head.getMark()));
    }

    /** Keeps the head of a peer whose record is about to be dropped or reset, in case that history joins again. */
    static Share.Builder remember(Share.Builder share, Peer peer) {
        if (!peer.hasHead()) {
            return share;
        }
        Peer past = Peer.newBuilder()
                .setOrigin(peer.getOrigin())
                .setHead(peer.getHead())
                .build();
        List<Peer> all = Peers.appended(share.getPastPeersList(), past);
        return share.clearPastPeers().addAllPastPeers(all);
    }

    /** Notes a set-back that no link has revealed, because the site was expelled, or its peers have joined anew. */
    static Share checked(Share share, Join join) {
        boolean isSetBack = isKept(share) && join.getKnownList().stream().anyMatch(known -> showsLoss(known, share));
        return isSetBack ? share.toBuilder().setSetBack(true).build() : share;
    }
}
