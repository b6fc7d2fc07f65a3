package io.lockstep.node.site.rules;

import io.lockstep.node.state.apply.RevisionJump;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how a standby begins to lead without a handover from its source. A promotion is for a source that is lost. A
 * detach leaves the source leading too. Pure.
 *
 * <p><b>Problem.</b> A lost source may have used the next revisions for changes that never arrived, and another standby
 * may be promoted later. Clients use revisions as fencing tokens, so no number may name two changes.
 *
 * <p><b>Rule.</b> A promoted site's next revision comes from the clock ({@link RevisionJump}), so a later promotion
 * starts above every revision that an earlier promoted site has written. This holds as long as the two sites' clocks
 * differ by less than half the time between the promotions.
 *
 * <p><b>A replaced site may still be ahead:</b> it was recovered after the promotion, or a clock was wrong. Revisions
 * never fall, so it can follow only once the leading site has a higher revision. To get there, the leading site pauses
 * and is promoted once more. Every release that supports sites can execute these two commands.
 */
public final class PromotionRules {
    /**
     * The highest revision that a promotion overtakes. It leaves space for a trillion writes below 2^53, above
     * which JavaScript rounds a number.
     */
    private static final long MAX_START = (1L << 53) - 1_000_000_000_000L;

    private PromotionRules() {}

    /**
     * Returns why this site may be promoted only with {@code --force}; empty if nothing stands in the way.
     *
     * @param heardRevision the newest revision that the source has reported; 0 if it has not
     */
    public static Optional<String> objection(SiteState here, SiteProbeResult probe, long heardRevision) {
        SiteState source = probe.site();
        if (here.isCopying()) {
            return Optional.of("the copy of the other site is incomplete; with --force it is undone, and this site"
                    + " leads with the data that it had before");
        }
        if (here.record().getRole() == Role.FOLLOWS
                && here.revision() <= TimelineLists.EMPTY
                && heardRevision != TimelineLists.EMPTY) {
            return Optional.of("this site has received nothing from its source; with --force it leads without any key");
        }
        if (probe.reach() == SiteProbeResult.Reachability.REFUSES) {
            return Optional.of("the site that this one follows still answers (" + probe.why()
                    + "); with --force this site leads anyway");
        }
        if (source == null || (source.leads() && !probe.serves())) {
            return Optional.empty(); // a source without a majority counts as lost
        }
        if (!source.leads()) {
            return Optional.of("the site that this one follows answers, but does not lead: "
                    + RemoteSiteDescriptions.whoLeads(source) + "; with --force this site leads anyway");
        }
        boolean canSwitch = here.follows(source) && !here.relationTo(source).hasOwnChanges();
        return Optional.of("the site that this one follows still answers (revision " + source.revision() + ")"
                + (canSwitch
                        ? ": to switch without losing writes, run " + SuggestedCliCommands.switchTo(here.site())
                        : "")
                + "; with --force this site leads, and that one stops accepting writes");
    }

    /**
     * Returns the change that makes this site stop confirming its source's site lease. There is no change if no lease
     * is set, or a promotion has already begun.
     */
    public static SetSite stopConfirming(SiteState here) {
        return here.record().getLeaseMillis() == 0 || here.record().getPromoting()
                ? SiteState.NO_CHANGE
                : here.change().setPromoting(true).build();
    }

    /**
     * Returns why this site may be promoted only with {@code --force}, judging by the responses of the sites other than
     * the source. Empty if nothing stands in the way.
     */
    public static Optional<String> objection(SiteState here, List<SiteProbeResult> others) {
        Optional<String> leads = others.stream()
                .filter(SiteProbeResult::serves)
                .flatMap(probe -> Stream.ofNullable(probe.site()))
                .filter(other -> NextSourceSelector.isRelated(here, other))
                .findFirst()
                .map(leader -> leader.name() + " leads already: follow it with "
                        + SuggestedCliCommands.follow(
                                here.site(),
                                leader.site(),
                                here.relationTo(leader).hasOwnChanges())
                        + "; with --force this site leads, and that one stops accepting writes");
        boolean isInDoubt =
                here.record().getLeaseMillis() > 0 && others.stream().anyMatch(probe -> probe.site() == null);
        return leads.or(() -> isInDoubt
                ? Optional.of(
                        "another site of the same source can't be asked, and may have been promoted; make sure that"
                                + " it accepts no writes, and use --force")
                : Optional.empty());
    }

    /**
     * Returns the change that promotes this site.
     *
     * @param probes the responses of the source and the other known sites. The new epoch and revision exceed theirs
     * @param fresh the id and start of a new timeline
     */
    public static SetSite promote(SiteState here, List<SiteProbeResult> probes, Timeline fresh) {
        List<SiteState> others = probes.stream()
                .flatMap(probe -> Stream.ofNullable(probe.site()))
                .toList();
        long epoch = 1 + others.stream().mapToLong(PromotionRules::highestEpoch).reduce(highestEpoch(here), Math::max);
        long highest = others.stream()
                .mapToLong(SiteState::revision)
                .filter(revision -> revision <= MAX_START)
                .reduce(0, Math::max);
        // The source may have revoked leases without keys.
        return here.change()
                .setLead(lead(here, epoch, highest, fresh).setAllLeases(true))
                .build();
    }

    private static Lead.Builder lead(SiteState here, long epoch, long above, Timeline fresh) {
        long seen = Math.max(here.revision(), above);
        long start = new RevisionJump(here.record(), seen, fresh.getStartedMillis()).ofPromotion(epoch);
        return Lead.newBuilder()
                .setEpoch(epoch)
                .setSkippedRevisions(start - here.revision())
                .setTimeline(fresh.toBuilder().setCause(Timeline.Cause.PROMOTION));
    }

    /**
     * Whether this site is detached, and so must {@linkplain #pause pause} to be promoted. That is the failover if its
     * source is lost during a drill.
     *
     * @throws KvException.Rejected SITE_REFUSED if it is detached, and the promotion is not forced
     */
    public static boolean endsDrill(SiteState here, boolean force) {
        boolean isDetached = here.leads() && CompetingLeaderRules.newest(here).getCause() == Timeline.Cause.DETACH;
        if (isDetached && !force) {
            throw RemoteSiteDescriptions.refusal(
                    "this site was detached, so it has its own writes and can't stop its former source:"
                            + " make sure that the source stays down, and use --force");
        }
        return isDetached;
    }

    /**
     * Returns the first of the two changes by which a leading site overtakes another one; none if it was made before.
     *
     * @throws KvException.Rejected SITE_REFUSED
     */
    public static SetSite pause(SiteState here, Site returned, long itsRevision) {
        if (itsRevision > MAX_START) {
            throw RemoteSiteDescriptions.refusal(
                    "revision " + itsRevision + " is too high to overtake: save that site's data with"
                            + " \"kv snapshot save FILE --consistency stale\", and start it again with empty data directories");
        }
        if (here.leads() && isCopy(here)) {
            throw RemoteSiteDescriptions.refusal(
                    "this site was restored from a backup, and would outrank the one that leads: name"
                            + " that one, or start the returned site again with empty data directories");
        }
        if (here.leads()) {
            return CompetingLeaderRules.stepDown(here, returned, here.epoch());
        }
        if (here.record().getRole() != Role.SUPERSEDED
                || !here.record().getSource().equals(returned)) {
            throw RemoteSiteDescriptions.refusal("this site does not lead: " + RemoteSiteDescriptions.whoLeads(here));
        }
        return SiteState.NO_CHANGE;
    }

    /**
     * Whether this site was restored from a backup. Unlike a recovered site, it then knows no other site and no
     * promotion.
     */
    private static boolean isCopy(SiteState here) {
        return CompetingLeaderRules.newest(here).getCause() == Timeline.Cause.RESTORE
                && here.record().getPromotedEpoch() == 0
                && SiteRecords.sitesKnownTo(here.record()).isEmpty();
    }

    /** Returns the change by which a paused site leads again, above this revision. It keeps all its leases. */
    public static SetSite overtake(SiteState paused, long revision, Timeline fresh) {
        return paused.change()
                .setLead(lead(paused, highestEpoch(paused) + 1, revision, fresh))
                .build();
    }

    private static long highestEpoch(SiteState site) {
        return site.timelines().stream().mapToLong(Timeline::getEpoch).reduce(site.epoch(), Math::max);
    }

    /**
     * Makes this site independent. It skips no revisions, so that it can follow its source again after a drill.
     *
     * @throws KvException.Rejected SITE_REFUSED
     */
    public static SetSite detach(SiteState here, Timeline fresh) {
        if (here.leads()) {
            return SiteState.NO_CHANGE;
        }
        StandbyAuthRules.requireFitToLead(here);
        if (here.isCopying()) {
            throw RemoteSiteDescriptions.refusal(
                    "the copy of the other site is incomplete: wait until \"kv site status\" shows"
                            + " that it is done");
        }
        return here.change()
                .setLead(Lead.newBuilder()
                        .setEpoch(here.epoch())
                        .setAllLeases(true)
                        .setTimeline(fresh.toBuilder().setCause(Timeline.Cause.DETACH)))
                .build();
    }
}
