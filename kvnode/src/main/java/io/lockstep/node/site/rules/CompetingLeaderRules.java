package io.lockstep.node.site.rules;

import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Comparator;
import java.util.List;

/**
 * Resolves split brain between sites: it decides what a leading site does about another site that its record names. Pure.
 *
 * <p>Two sites with a common history must not both lead, unless one was detached. They are ranked by their newest
 * timelines: the higher epoch wins. Within an epoch, a switch or promotion wins over the original cluster, which wins
 * over a restore of its backup. Otherwise the later start wins. Both sites come to the same result, so it is enough
 * that either can reach the other.
 *
 * <p>A store without a common timeline is only reported. It may be somebody else's cluster at reused addresses. The
 * exception is this site's former source, if it still has its old cluster id. It is ranked too, because this site's
 * clients would still write to it.
 */
public final class CompetingLeaderRules {
    private static final Comparator<Timeline> RANK = Comparator.comparingLong(Timeline::getEpoch)
            .thenComparingInt(CompetingLeaderRules::weight)
            .thenComparingLong(Timeline::getStartedMillis)
            .thenComparingLong(Timeline::getId);

    public enum Verdict {
        NONE,
        /** This site's entry for the other site is outdated: that site was detached, or now has another cluster id. */
        FORGET,
        /** This site stops accepting writes. */
        GIVE_WAY,
        /** The other site must stop accepting writes. */
        STOP_IT,
        /** The other site also accepts writes, and only an operator can tell whether that is intended. */
        REPORT
    }

    private CompetingLeaderRules() {}

    /** @param listed the other site's entry in this site's record */
    public static Verdict verdict(SiteState here, Site listed, SiteState other) {
        if (!here.leads() || other.isEtcd()) {
            return Verdict.NONE;
        }
        if (other.clusterId() == here.clusterId() || isOutdated(here, listed, other)) {
            return Verdict.FORGET;
        }
        if (hasTakenOver(other, here, isSame(listed, other))) {
            return Verdict.GIVE_WAY;
        }
        if (!other.leads()) {
            return Verdict.NONE;
        }
        boolean wasSource =
                isSame(listed, other) && !here.record().getStandbysList().contains(listed);
        return outranks(here, other) && (here.sharesTimelineWith(other) || wasSource)
                ? Verdict.STOP_IT
                : Verdict.REPORT;
    }

    /** Whether the term ids prove that this leading site lacks changes which it once sent to the other site. */
    public static boolean wasRolledBack(SiteState here, SiteState other) {
        long fork =
                TermIdLists.fork(here.record().getMarksList(), other.record().getMarksList());
        // A promotion or a restore also leaves changes behind, but begins a timeline that the other site lacks.
        return fork < other.revision()
                && !other.leads()
                && !other.record().getCopyFirst()
                && other.timelines().contains(newest(here));
    }

    private static boolean isSame(Site listed, SiteState other) {
        return listed.getClusterId() == other.clusterId()
                || listed.getClusterId() == 0
                || listed.getClusterId() == SiteHistoryRelation.DISTRUSTED;
    }

    private static boolean isOutdated(SiteState here, Site listed, SiteState other) {
        if (other.follows(here)) {
            return listed.getClusterId() != other.clusterId()
                    && here.record().getStandbysList().stream()
                            .anyMatch(standby -> standby.getClusterId() == other.clusterId());
        }
        return areIndependent(here, other) && (here.sharesTimelineWith(other) || isSame(listed, other));
    }

    private static boolean areIndependent(SiteState one, SiteState other) {
        return TimelineLists.areIndependent(one.timelines(), other.timelines())
                && !hasReplacedUnlisted(one, other)
                && !hasReplacedUnlisted(other, one);
    }

    /**
     * Whether a promoted site has replaced this source although they share no timeline. That happens if the promoted
     * site kept no timelines as a standby, and so does not know that the source had once been detached.
     */
    private static boolean hasReplacedUnlisted(SiteState promoted, SiteState source) {
        return !promoted.sharesTimelineWith(source)
                && promoted.record().getFormerSource().getClusterId() == source.clusterId()
                && newest(source).getEpoch() < promoted.record().getPromotedEpoch();
    }

    /** Whether this site has been replaced by the other site, or by a site that the other one follows. */
    private static boolean hasTakenOver(SiteState other, SiteState here, boolean isListed) {
        if (other.follows(here)) {
            return false;
        }
        if (other.sharesTimelineWith(here)) {
            return other.leads()
                    ? outranks(other, here)
                    : newest(other).getEpoch() > newest(here).getEpoch();
        }
        // Without timelines, a standby's higher epoch alone proves nothing: it may follow an unrelated store.
        boolean namesThisSite = other.record().getFormerSource().getClusterId() == here.clusterId();
        boolean mayBeRelated = other.relationTo(here).kind() != SiteHistoryRelation.Kind.UNRELATED
                || here.relationTo(other).kind() != SiteHistoryRelation.Kind.UNRELATED;
        return other.leads()
                ? (namesThisSite || (isListed && mayBeRelated && other.epoch() > here.epoch())) && outranks(other, here)
                : namesThisSite && other.epoch() > here.epoch();
    }

    /** Whether this site must stop leading because the calling site leads too and outranks it. */
    public static boolean mustStepDown(SiteState here, SiteState caller) {
        return here.leads() && caller.leads() && outranks(caller, here) && !areIndependent(here, caller);
    }

    private static boolean outranks(SiteState one, SiteState other) {
        return RANK.compare(newest(one), newest(other)) > 0;
    }

    /** Returns a site's newest timeline. For a site without timelines, one is made up from its epoch and cluster id. */
    static Timeline newest(SiteState site) {
        List<Timeline> timelines = site.timelines();
        return timelines.isEmpty()
                ? Timeline.newBuilder()
                        .setId(site.clusterId())
                        .setEpoch(site.epoch())
                        .setCause(site.epoch() == 0 ? Timeline.Cause.START : Timeline.Cause.SWITCH)
                        .build()
                : timelines.get(timelines.size() - 1);
    }

    private static int weight(Timeline timeline) {
        return switch (timeline.getCause()) {
            case RESTORE, DETACH -> 0;
            case START -> 1;
            case SWITCH, PROMOTION, UNRECOGNIZED -> 2;
        };
    }

    /** Returns the change for {@link Verdict#GIVE_WAY}. */
    public static SetSite stepDown(SiteState here, SiteState other) {
        return stepDown(here, other.leads() ? other.site() : other.record().getSource(), other.epoch());
    }

    static SetSite stepDown(SiteState here, Site successor, long epoch) {
        return here.change()
                .setSuperseded(
                        FollowSource.newBuilder().setSource(successor).setEpoch(Math.max(epoch, here.epoch() + 1)))
                .build();
    }

    /** Returns the change for {@link Verdict#FORGET}. */
    public static SetSite forget(SiteState here, Site listed) {
        return here.change().setStandby(listed.toBuilder().clearEndpoints()).build();
    }
}
