package io.lockstep.proto.timeline;

import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.List;

/**
 * How the history of one store relates to that of another. Every decision about sites rests on this comparison.
 *
 * <p><b>Problem.</b> Equal revisions don't mean equal contents. A wiped cluster has its old id, and counts from 1
 * again. After a promotion, two sites continue from the same revision.
 *
 * <p><b>Rule.</b> Each store lists the timelines that its revisions came from. Only one site ever writes a timeline, so
 * two stores that list the same timeline agree up to the revision at which one of them left that timeline.
 *
 * <p>An example: {@code a} has timeline 7 up to revision 120. {@code b} has timeline 7 and then timeline 9, which
 * branches off at revision 100. They diverge after revision 100, and only {@code a} has its changes 101 to 120.
 *
 * <p>A store whose disks were rolled back writes a part of its timeline twice. Its term ids ({@link TermIdLists}) show where.
 *
 * @param sharedRevision the newest revision up to which both stores have the same changes; 0 if none is known
 * @param isProven false if {@code sharedRevision} rests on the unproven assumption that the stores have a common
 *     history
 */
public record SiteHistoryRelation(SiteHistoryRelation.Kind kind, long sharedRevision, boolean isProven) {
    /**
     * A marker that replaces the source's cluster id in a standby's record when the source has lost changes without
     * beginning a new timeline. No cluster has this id, so the standby refuses the source until an operator decides,
     * even if the source's revision overtakes its own.
     */
    public static final long DISTRUSTED = -1;

    private SiteHistoryRelation(Kind kind, long sharedRevision) {
        this(kind, sharedRevision, true);
    }

    /** How the first store relates to the second. */
    public enum Kind {
        /** The second store has every change of the first, and perhaps more. */
        BEHIND,
        /** The first store has every change of the second, and more. */
        AHEAD,
        /** Each store has revisions that the other one lacks. */
        PARTED,
        /** The second store began empty, and has none of the first one's timelines. */
        UNRELATED,
        /**
         * The timelines don't show the relation: one store is an etcd, or has revisions from before its first timeline.
         */
        UNKNOWN
    }

    /** Compares two stores by their timelines and term ids. */
    public static SiteHistoryRelation of(History mine, History theirs) {
        List<Timeline> own = mine.getTimelinesList();
        List<Timeline> other = theirs.getTimelinesList();
        if (mine.getRevision() <= TimelineLists.EMPTY) {
            return new SiteHistoryRelation(Kind.BEHIND, mine.getRevision());
        }
        int position = TimelineLists.lastShared(own, other);
        if (position < 0) {
            boolean isListed = TimelineLists.end(own, -1, mine.getRevision()) < mine.getRevision();
            boolean beganEmpty = TimelineLists.end(other, -1, Long.MAX_VALUE) <= TimelineLists.EMPTY;
            return new SiteHistoryRelation(isListed && beganEmpty ? Kind.UNRELATED : Kind.UNKNOWN, 0);
        }
        long shared = Math.min(
                TimelineLists.end(own, position, mine.getRevision()),
                TimelineLists.end(other, TimelineLists.lastShared(other, own), theirs.getRevision()));
        long fork = TermIdLists.fork(mine.getMarksList(), theirs.getMarksList());
        if (fork < shared && !hasTermIds(mine, theirs, fork)) {
            return new SiteHistoryRelation(Kind.PARTED, 0); // they may have parted before either list begins
        }
        shared = Math.min(shared, fork);
        if (shared == mine.getRevision()) {
            return new SiteHistoryRelation(Kind.BEHIND, shared);
        }
        return new SiteHistoryRelation(shared == theirs.getRevision() ? Kind.AHEAD : Kind.PARTED, shared);
    }

    /** Whether both stores have a term id for this revision. The empty store needs none. */
    private static boolean hasTermIds(History one, History other, long revision) {
        return revision <= TimelineLists.EMPTY
                || (TermIdLists.at(one.getMarksList(), revision) != 0
                        && TermIdLists.at(other.getMarksList(), revision) != 0);
    }

    /**
     * Compares two sites. If their timelines don't show how they relate, the second site's newest promotion may show
     * it: that site has none of the revisions that the promotion skipped.
     */
    public static SiteHistoryRelation of(SiteRecord mine, long myRevision, SiteRecord theirs, long theirRevision) {
        SiteHistoryRelation byTimelines = of(history(mine, myRevision), history(theirs, theirRevision));
        boolean mayBeRolledBack = mine.getSource().getClusterId() == DISTRUSTED
                || (mine.getRole() == SiteRecord.Role.SUPERSEDED
                        && theirs.getFormerSource().getClusterId() == DISTRUSTED);
        boolean showsWhere = TermIdLists.fork(mine.getMarksList(), theirs.getMarksList()) < myRevision;
        if (mayBeRolledBack && !showsWhere && myRevision > TimelineLists.EMPTY && byTimelines.kind != Kind.UNRELATED) {
            return new SiteHistoryRelation(Kind.UNKNOWN, 0); // the source lost changes within one timeline
        }
        boolean wasSkipped = myRevision > theirs.getSharedRevision() && myRevision < theirs.getFirstRevision() - 1;
        return byTimelines.kind == Kind.UNKNOWN && wasSkipped
                ? new SiteHistoryRelation(Kind.PARTED, theirs.getSharedRevision(), false)
                : byTimelines;
    }

    /** Returns the history of a site with this record and revision. */
    public static History history(SiteRecord record, long revision) {
        return History.newBuilder()
                .addAllTimelines(record.getTimelinesList())
                .addAllMarks(record.getMarksList())
                .setRevision(revision)
                .build();
    }

    /** Returns the words " after revision N" for a message, or nothing if no shared revision is known. */
    public String since() {
        return sharedRevision == 0 ? "" : " after revision " + sharedRevision;
    }

    /** Whether the first store is known to hold changes that the second one lacks. */
    public boolean hasOwnChanges() {
        return kind != Kind.BEHIND && kind != Kind.UNKNOWN;
    }
}
