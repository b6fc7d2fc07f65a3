package io.lockstep.node.state.apply;

import io.lockstep.proto.mark.Mark;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Helper methods for the site record, the replicated record that says whether this site leads or follows another site,
 * and which history it has. The methods read values from the record, and keep the record's lists within their size
 * limits.
 */
public final class SiteRecords {
    /** The most timelines that a record keeps. A store whose timelines were all dropped is compared by its content. */
    private static final int MAX_TIMELINES = 1_000;

    /** The most term ids that a record keeps. A store whose term ids were all dropped is compared by its timelines. */
    private static final int MAX_TERM_IDS = 1_000;

    private static final int MAX_OTHERS = 32;

    private SiteRecords() {}

    /**
     * Returns the history that a standby's source must have. That is the standby's own, including an unfinished copy.
     * If an operator has ordered a copy, it is what the source held then.
     */
    public static History requiredHistory(SiteRecord standby, long revision) {
        History held =
                standby.getCopyFirst() ? standby.getOrderedCopy() : SiteHistoryRelation.history(standby, revision);
        return held.toBuilder()
                .setRevision(Math.max(held.getRevision(), standby.getCopiedRevision()))
                .build();
    }

    /** Returns the id of the newest timeline that a standby has learned from its source; 0 if it knows none. */
    public static long followedTimeline(SiteRecord standby) {
        return TimelineLists.newestId(
                standby.getCopyFirst() ? standby.getOrderedCopy().getTimelinesList() : standby.getTimelinesList());
    }

    /** Returns the term ids that a standby has learned from its source. */
    public static List<Mark> followedTermIds(SiteRecord standby) {
        return standby.getCopyFirst() ? standby.getOrderedCopy().getMarksList() : standby.getMarksList();
    }

    /** Returns the record with a new term id, which covers the revisions after this one. */
    public static SiteRecord.Builder withTermId(SiteRecord now, long id, long revision) {
        return now.toBuilder()
                .clearMarks()
                .addAllMarks(TermIdLists.appended(now.getMarksList(), id, revision, MAX_TERM_IDS));
    }

    /** Returns the sites that a record names, apart from its source. */
    public static List<Site> sitesKnownTo(SiteRecord record) {
        List<Site> known = new ArrayList<>(record.getStandbysList());
        known.addAll(record.getOthersList());
        if (record.hasFormerSource()) {
            known.add(record.getFormerSource());
        }
        return known;
    }

    /** Returns each site once, without the one that has the given cluster id, and no more than a record may hold. */
    public static List<Site> distinct(List<Site> sites, long without) {
        Map<Long, Site> byId = new LinkedHashMap<>();
        sites.forEach(site -> byId.putIfAbsent(site.getClusterId(), site));
        byId.remove(without);
        return byId.values().stream().limit(MAX_OTHERS).toList();
    }

    /** Returns the timelines to keep so that one more fits into the record. */
    static List<Timeline> newest(List<Timeline> timelines) {
        return timelines.subList(Math.max(0, timelines.size() - MAX_TIMELINES + 1), timelines.size());
    }

    /** Copies the fields that outlast a change of role. */
    static SiteRecord.Builder roleIndependentFields(SiteRecord now) {
        return SiteRecord.newBuilder()
                .addAllTimelines(now.getTimelinesList())
                .addAllMarks(now.getMarksList())
                .addAllOthers(now.getOthersList())
                .setLeaseMillis(now.getLeaseMillis())
                .setCopiesUsers(now.getCopiesUsers());
    }
}
