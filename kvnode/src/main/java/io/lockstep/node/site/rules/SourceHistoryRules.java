package io.lockstep.node.site.rules;

import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.node.state.apply.SiteRoleTransitions;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.LearnSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.List;

/**
 * Decides whether a standby may accept changes from the store that answers at its source's address. It may only if that
 * store has every change that the standby has. Pure.
 */
public final class SourceHistoryRules {
    private SourceHistoryRules() {}

    /** The result of comparing a sample of the standby's keys with the source's, from weakest to most decisive. */
    public enum Content {
        /** The keys could not be compared, because the source has compacted the revision. */
        NOT_COMPARED,
        SAME,
        DIFFERENT
    }

    public sealed interface Step {
        /** Returns the change to this site's record that this decision requires, if any. */
        default SetSite change() {
            return SiteState.NO_CHANGE;
        }

        /**
         * The timelines of both sites match. The standby must still compare a sample of keys, and then proposes the
         * change to its record, if any.
         */
        record Proceed(SetSite change) implements Step {}

        /** The standby waits, because the source can't supply its newest changes at the moment. */
        record Wait() implements Step {}

        /** The standby's unfinished copy has keys of another store's history, and must be rolled back first. */
        record UndoCopy() implements Step {}

        /** The standby refuses the source's changes, and proposes the change to its record, if any. */
        record Refuse(String why, SetSite change) implements Step {}
    }

    /** @param serves whether the source's revision includes every write that it has acknowledged */
    public static Step check(SiteState here, SiteState source, boolean serves) {
        long known = here.record().getSource().getClusterId();
        if (known == SiteHistoryRelation.DISTRUSTED) {
            return refuse("the source has lost changes that this site has, or is another store");
        }
        History needed = SiteRecords.requiredHistory(
                here.record().toBuilder().clearCopiedRevision().build(), here.revision());
        boolean sharesTimeline = TimelineLists.lastShared(needed.getTimelinesList(), source.timelines()) >= 0;
        if (known != 0 && known != source.clusterId() && !sharesTimeline) {
            return refuse("another cluster answers there: " + Long.toHexString(source.clusterId()) + " instead of "
                    + Long.toHexString(known));
        }
        boolean hasNewest =
                serves || (source.hasYieldedTo(here) && !source.record().getDeclined());
        if (!hasNewest || TimelineLists.awaitsId(source.timelines())) {
            return new Step.Wait();
        }
        SiteHistoryRelation relation = here.record().getCopyFirst()
                ? SiteHistoryRelation.of(needed, source.history())
                : here.relationTo(source);
        if (serves && source.revision() < needed.getRevision() && isSameStore(needed, source, relation)) {
            // A source whose data was wiped has no timeline for a moment. It need not be marked as
            // distrusted, because its first timeline will show that it is another store.
            boolean isNew = needed.getTimelinesCount() > 0 && source.timelines().isEmpty();
            return new Step.Refuse(
                    "the source has gone back to revision " + source.revision() + ", from " + needed.getRevision(),
                    isNew ? SiteState.NO_CHANGE : distrust(here.record()));
        }
        if (relation.hasOwnChanges()) {
            return refuse(difference(relation));
        }
        return holdsForeignCopy(here, source) ? new Step.UndoCopy() : new Step.Proceed(learned(here, source));
    }

    /** Repeats the decision once a sample of keys has been compared, as {@link Step.Proceed} requires. */
    public static Step check(SiteState here, SiteState source, boolean serves, Content content) {
        if (content == Content.DIFFERENT) {
            return new Step.Refuse(
                    "the source has other keys at revision " + here.revision() + " than this site",
                    distrust(here.record()));
        }
        // This site adopts the source's timelines only if the sample of keys has shown that both sites have the same
        // history.
        boolean isUnproven =
                content == Content.NOT_COMPARED && here.relationTo(source).kind() == SiteHistoryRelation.Kind.UNKNOWN;
        return check(here, isUnproven ? source.withoutTimelines() : source, serves);
    }

    private static Step refuse(String why) {
        return new Step.Refuse(why, SiteState.NO_CHANGE);
    }

    /**
     * Whether the source may be the store that this site has followed, but with its newest revisions lost. Once it has
     * written more revisions, its timelines would not reveal the loss. If its term ids reveal it, they always will.
     */
    private static boolean isSameStore(History needed, SiteState source, SiteHistoryRelation relation) {
        if (TermIdLists.fork(needed.getMarksList(), source.record().getMarksList()) < needed.getRevision()) {
            return false;
        }
        return relation.kind() == SiteHistoryRelation.Kind.UNKNOWN
                || (relation.kind() == SiteHistoryRelation.Kind.AHEAD
                        && TimelineLists.newestId(needed.getTimelinesList())
                                == TimelineLists.newestId(source.timelines()));
    }

    private static boolean holdsForeignCopy(SiteState here, SiteState source) {
        long copied = here.record().getCopiedRevision();
        return copied > 0
                && (copied > source.revision()
                        || SiteHistoryRelation.of(
                                        SiteRecords.requiredHistory(here.record(), here.revision()), source.history())
                                .hasOwnChanges());
    }

    /** Describes, for a message, how a site's history differs from that of its source. */
    static String difference(SiteHistoryRelation relation) {
        return relation.kind() == SiteHistoryRelation.Kind.UNRELATED
                ? "the source is another store, which has none of this site's changes"
                : "the source lacks this site's changes" + relation.since();
    }

    /**
     * Returns the change that marks the source as distrusted. During a promotion it returns no change, because that
     * change would cancel the promotion.
     */
    public static SetSite distrust(SiteRecord here) {
        if (here.getPromoting()) {
            return SiteState.NO_CHANGE;
        }
        return SetSite.newBuilder()
                .setKnownEpoch(here.getEpoch())
                .setFollow(FollowSource.newBuilder()
                        .setSource(here.getSource().toBuilder().setClusterId(SiteHistoryRelation.DISTRUSTED))
                        .setEpoch(here.getEpoch())
                        .setCopyFirst(here.getCopyFirst()))
                .build();
    }

    /**
     * Returns the change that records the source's timelines, epoch, protection and related sites, unless this site's
     * record already has them.
     */
    private static SetSite learned(SiteState here, SiteState source) {
        SiteRecord record = here.record();
        // Adopt the source's epoch only if the source leads. A source that has yielded must stay one epoch ahead,
        // because that tells this site that it may take over.
        long epoch = source.leads() ? Math.max(here.epoch(), source.epoch()) : here.epoch();
        Site.Builder site =
                StandbyAuthRules.withProtection(record.getSource(), source).setClusterId(source.clusterId());
        return learn(here, source, site, epoch);
    }

    /**
     * Returns the change that records where the source is reached now, if that is new. The source must have passed
     * {@link #check} without a change.
     */
    public static SetSite relocated(SiteState here, SiteState source, List<String> endpoints) {
        Site.Builder site = here.record().getSource().toBuilder().clearCurrentEndpoints();
        if (!endpoints.equals(site.getEndpointsList())) {
            site.addAllCurrentEndpoints(endpoints);
        }
        return site.build().equals(here.record().getSource())
                ? SiteState.NO_CHANGE
                : learn(here, source, site, here.epoch());
    }

    private static SetSite learn(SiteState here, SiteState source, Site.Builder site, long epoch) {
        SiteRecord record = here.record();
        SetSite learn = here.change()
                .setLearn(LearnSource.newBuilder()
                        .setSource(site)
                        .setEpoch(epoch)
                        .addAllTimelines(source.timelines())
                        .addAllMarks(source.history().getMarksList())
                        .addAllOthers(SiteRecords.sitesKnownTo(source.record()))
                        .setLeaseMillis(source.fitness().getLeaseMillis()))
                .build();
        SiteRecord after = new SiteRoleTransitions(record, here.clusterId(), here.revision()).after(learn);
        return after.equals(record) ? SiteState.NO_CHANGE : learn;
    }
}
