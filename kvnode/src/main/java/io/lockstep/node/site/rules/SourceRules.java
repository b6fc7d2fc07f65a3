package io.lockstep.node.site.rules;

import io.lockstep.node.apply.SiteRecords;
import io.lockstep.node.apply.SiteRules;
import io.lockstep.node.site.rules.SiteState.Software;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.LearnSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.Relation;
import io.lockstep.proto.timeline.Timelines;

/**
 * Decides whether a standby may take changes from the store that answers at its source's address. It may only if that
 * store has every change that the standby has. Pure.
 */
public final class SourceRules {
    private SourceRules() {}

    /** The result of comparing a sample of the standby's keys with the source's, from weakest to most decisive. */
    public enum Content {
        /** The source has compacted the revision. */
        NOT_COMPARED,
        SAME,
        DIFFERENT
    }

    public sealed interface Step {
        /** The change of this site's record that goes with the step. */
        default SetSite change() {
            return SiteState.NO_CHANGE;
        }

        /** The timelines allow it. The standby compares the content too, and then proposes the change, if there is one. */
        record Proceed(SetSite change) implements Step {}

        /** The source has no changes to give at the moment. */
        record Wait() implements Step {}

        /** The unfinished copy has keys of another history, and must be rolled back first. */
        record UndoCopy() implements Step {}

        /** The standby takes nothing, and proposes the change, if there is one. */
        record Refuse(String why, SetSite change) implements Step {}
    }

    /** @param serves whether the source's revision includes every write that it has acknowledged */
    public static Step check(SiteState here, SiteState source, boolean serves) {
        long known = here.record().getSource().getClusterId();
        if (known == Relation.DISTRUSTED) {
            return refuse("the source has lost changes that this site has, or is another store");
        }
        History needed = SiteRecords.needed(
                here.record().toBuilder().clearCopiedRevision().build(), here.revision());
        boolean sharesTimeline = Timelines.lastShared(needed.getTimelinesList(), source.timelines()) >= 0;
        if (known != 0 && known != source.clusterId() && !sharesTimeline) {
            return refuse("another cluster answers there: " + Long.toHexString(source.clusterId()) + " instead of "
                    + Long.toHexString(known));
        }
        boolean hasNewest =
                serves || (source.hasYieldedTo(here) && !source.record().getDeclined());
        if (!hasNewest || Timelines.awaitsId(source.timelines())) {
            return new Step.Wait();
        }
        Relation relation =
                here.record().getCopyFirst() ? Relation.of(needed, source.history()) : here.relationTo(source);
        if (serves && source.revision() < needed.getRevision() && isSameStore(needed, source, relation)) {
            // A wiped source has no timeline until all its members run. Its first one will tell it apart.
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

    /** Decides again, after {@link Step.Proceed}, with what the comparison of the content has found. */
    public static Step check(SiteState here, SiteState source, boolean serves, Content content) {
        if (content == Content.DIFFERENT) {
            return new Step.Refuse(
                    "the source has other keys at revision " + here.revision() + " than this site",
                    distrust(here.record()));
        }
        // The source's timelines become this site's only with evidence that its revisions came from them.
        boolean isUnproven =
                content == Content.NOT_COMPARED && here.relationTo(source).kind() == Relation.Kind.UNKNOWN;
        return check(here, isUnproven ? source.withoutTimelines() : source, serves);
    }

    private static Step refuse(String why) {
        return new Step.Refuse(why, SiteState.NO_CHANGE);
    }

    /** Whether the timelines would not tell the two apart, once the source has written more. */
    private static boolean isSameStore(History needed, SiteState source, Relation relation) {
        return relation.kind() == Relation.Kind.UNKNOWN
                || (relation.kind() == Relation.Kind.AHEAD
                        && Timelines.newestId(needed.getTimelinesList()) == Timelines.newestId(source.timelines()));
    }

    private static boolean holdsForeignCopy(SiteState here, SiteState source) {
        long copied = here.record().getCopiedRevision();
        return copied > 0
                && (copied > source.revision()
                        || Relation.of(SiteRecords.needed(here.record(), here.revision()), source.history())
                                .hasOwnChanges());
    }

    /** Says how a site differs from its source. */
    static String difference(Relation relation) {
        return relation.kind() == Relation.Kind.UNRELATED
                ? "the source is another store, which has none of this site's changes"
                : "the source lacks this site's changes after revision " + relation.sharedRevision();
    }

    /** Returns the change that keeps the source refused. It would cancel a promotion, so none is made during one. */
    public static SetSite distrust(SiteRecord here) {
        return here.getPromoting()
                ? SiteState.NO_CHANGE
                : withSource(here, here.getSource().toBuilder().setClusterId(Relation.DISTRUSTED), here.getEpoch());
    }

    /** Returns the change that notes the source's timelines, epoch and related sites, unless the record has them. */
    private static SetSite learned(SiteState here, SiteState source) {
        SiteRecord record = here.record();
        // A source that has yielded is one epoch ahead, which is how this site knows that it may take over.
        long epoch = source.leads() ? Math.max(here.epoch(), source.epoch()) : here.epoch();
        Site.Builder site = record.getSource().toBuilder().setClusterId(source.clusterId());
        boolean needsLease =
                here.software() == Software.UPGRADED && source.fitness().getLeaseMillis() > 0;
        if (here.software() != Software.CURRENT && !needsLease) {
            boolean isKnown = epoch == here.epoch() && record.getSource().equals(site.build());
            return isKnown ? SiteState.NO_CHANGE : withSource(record, site, epoch);
        }
        SetSite learn = here.change()
                .setLearn(LearnSource.newBuilder()
                        .setSource(site)
                        .setEpoch(epoch)
                        .addAllTimelines(source.timelines())
                        .addAllOthers(SiteRecords.sitesKnownTo(source.record()))
                        .setLeaseMillis(source.fitness().getLeaseMillis()))
                .build();
        SiteRecord after = new SiteRules(record, here.clusterId(), here.revision()).after(learn);
        return after.equals(record) ? SiteState.NO_CHANGE : learn;
    }

    private static SetSite withSource(SiteRecord here, Site.Builder source, long epoch) {
        return SetSite.newBuilder()
                .setKnownEpoch(here.getEpoch())
                .setFollow(FollowSource.newBuilder()
                        .setSource(source)
                        .setEpoch(epoch)
                        .setCopyFirst(here.getCopyFirst()))
                .build();
    }
}
