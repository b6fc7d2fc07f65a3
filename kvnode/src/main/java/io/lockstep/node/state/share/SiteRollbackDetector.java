package io.lockstep.node.state.share;

import io.lockstep.proto.mark.Mark;
import io.lockstep.proto.share.Head;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareOrBuilder;
import io.lockstep.proto.share.VersionId;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Detects that a site's disks were rolled back, so that it lacks changes which a peer has already read. Pure functions.
 *
 * <p><b>Problem.</b> A site whose disks are rolled back keeps its origin, and reuses its lost sequence numbers. Its
 * peers would skip those changes.
 *
 * <p><b>Rule 8.</b> A page carries the sender's <i>head</i>: its newest sequence number, and the id of the term that
 * wrote it ({@link TermIdLists}). The peer stores the head and sends it back. After a rollback the site writes under new term
 * ids, so that head never matches again.
 *
 * <p>A restore, a forced new cluster or a promotion gives such a site a new origin, but its rows keep the reused
 * numbers. A restored site may legitimately lack the head, so the peer also keeps the term ids that it has read from
 * each origin.
 */
final class SiteRollbackDetector {
    /** A peer that misses more terms with changes than this is checked by its position only. */
    private static final int MAX_TERM_IDS = 64;

    /** Every pull and page carries these, so they are few. A rollback by more terms than this may go unnoticed. */
    private static final int MAX_PEER_TERM_IDS = 16;

    private SiteRollbackDetector() {}

    /**
     * Whether the site uses feature level 4. Rules that depend on the level call this, since they see only the record.
     */
    static boolean isEnabled(ShareOrBuilder share) {
        return share.getMarksCount() > 0;
    }

    /** Returns the record with a new term id, and without the term ids that no peer needs any more. */
    static Share withTermId(Share share, long mark) {
        long passed = share.getPeersList().stream()
                .mapToLong(Peer::getConfirmed)
                .min()
                .orElse(0);
        List<Mark> marks = TermIdLists.appended(share.getMarksList(), mark, share.getSequence(), MAX_TERM_IDS);
        while (marks.size() > 1 && marks.get(1).getAfter() < passed) {
            marks = marks.subList(1, marks.size());
        }
        return share.toBuilder().clearMarks().addAllMarks(marks).build();
    }

    static Head head(Share share) {
        return Head.newBuilder()
                .setMark(TermIdLists.at(share.getMarksList(), share.getSequence()))
                .setSequence(share.getSequence())
                .build();
    }

    /**
     * Whether a peer's record of this site shows that the site was rolled back. A record from below feature level 4 has no head.
     */
    static boolean showsRollback(Peer known, Share share) {
        Head head = known.getHead();
        long mark = TermIdLists.at(share.getMarksList(), head.getSequence());
        boolean lacksHead = known.getOrigin() == share.getOrigin()
                && (Math.max(known.getPosition(), head.getSequence()) > share.getSequence()
                        || (mark != 0 && mark != head.getMark()));
        return lacksHead || histories(known).anyMatch(read -> hasOtherChanges(share, read));
    }

    /** Whether this site has reused sequence numbers of an origin under which the peer has read other changes. */
    private static boolean hasOtherChanges(Share share, Peer read) {
        long used = Stream.concat(
                        share.getFormerList().stream(),
                        Stream.of(VersionVectorMerge.id(share.getOrigin(), share.getSequence())))
                .filter(history -> history.getOrigin() == read.getOrigin())
                .mapToLong(VersionId::getNumber)
                .findAny()
                .orElse(0);
        return TermIdLists.fork(read.getMarksList(), share.getMarksList())
                < Math.min(used, read.getHead().getSequence());
    }

    /** Returns what a site has read of each history of a peer. */
    private static Stream<Peer> histories(Peer peer) {
        Peer current = Peer.newBuilder()
                .setOrigin(peer.getOrigin())
                .setHead(peer.getHead())
                .addAllMarks(peer.getMarksList())
                .build();
        return Stream.concat(peer.getPastList().stream(), Stream.of(current).filter(any -> peer.hasHead()));
    }

    /** Stores the head and the term ids of a page in the record of its sender, whose old record is {@code before}. */
    static Peer.Builder read(Peer.Builder peer, Peer before, Page page) {
        List<Mark> marks = new ArrayList<>(page.getMarksList());
        if (page.getOrigin() != before.getOrigin()) {
            peer.clearPast().addAllPast(newest(histories(before).toList(), ShareLimits.MAX_FORMER));
        } else if (!marks.isEmpty()) {
            long first = marks.get(0).getAfter();
            marks.addAll(
                    0,
                    before.getMarksList().stream()
                            .filter(mark -> mark.getAfter() < first)
                            .toList());
        }
        peer.clearMarks().addAllMarks(newest(marks, MAX_PEER_TERM_IDS));
        return page.hasHead() ? peer.setHead(page.getHead()) : peer.clearHead();
    }

    /** Keeps what was read of a peer whose record is about to be dropped or reset, in case it joins again. */
    static Share.Builder remember(Share.Builder share, Peer peer) {
        List<Peer> all = Stream.concat(share.getPastPeersList().stream(), histories(peer))
                .toList();
        return share.clearPastPeers().addAllPastPeers(newest(all, ShareLimits.MAX_FORMER));
    }

    private static <T> List<T> newest(List<T> list, int most) {
        return list.subList(Math.max(0, list.size() - most), list.size());
    }

    /** Records a rollback that no link has revealed, because the site was expelled, or its peers have joined again. */
    static Share checked(Share share, Join join) {
        boolean isRolledBack =
                isEnabled(share) && join.getKnownList().stream().anyMatch(known -> showsRollback(known, share));
        return isRolledBack ? share.toBuilder().setSetBack(true).build() : share;
    }
}
