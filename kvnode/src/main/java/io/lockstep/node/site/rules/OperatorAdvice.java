package io.lockstep.node.site.rules;

import io.lockstep.node.site.rules.SourceHistoryRules.Step;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteEndpoints;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status line that tells a site's operator what is wrong and what to do. Pure. Whenever all sites may be
 * refusing writes, the line ends with a command that makes one site accept writes again (invariant T5).
 *
 * @param sourceProbe the response of this site's source
 * @param others the responses of the sites in {@link NextSourceSelector#candidates}
 * @param heardRevision the newest revision that the source has reported; 0 if it has not
 */
public record OperatorAdvice(
        SiteState local, SiteProbeResult sourceProbe, List<SiteProbeResult> others, long heardRevision) {
    /**
     * Returns the line for a site that does not lead; empty if all is well.
     *
     * @param stalled why no changes arrive, as far as replication has noticed; empty if it has not
     */
    public String problem(String stalled) {
        SiteState source = sourceProbe.site();
        if (local.record().getPromoting()) {
            return "this site is being promoted, and leads once the lease of its source has ended";
        }
        if (local.record().getRole() == Role.SUPERSEDED) {
            return ofSuperseded();
        }
        Optional<SiteState> leader = leader();
        if (leader.isPresent()) {
            return NextSourceSelector.follow(local, sourceProbe, leader.get()).equals(SiteState.NO_CHANGE)
                    ? "the source does not lead any more, but " + leader.get().name() + " does: " + rejoin(leader.get())
                    : leader.get().name() + " has taken over from the source, and this site is about to follow it";
        }
        if (source == null) {
            return (stalled.isEmpty() ? sourceProbe.failure() : stalled)
                    + (sourceProbe.reach() == SiteProbeResult.Reachability.SILENT ? ifItHasMoved() + ifItIsLost() : "");
        }
        if (source.follows(local)) {
            return ofUnfinishedSwitch(source);
        }
        if (!source.leads()) {
            return "the source does not lead any more, and "
                    + RemoteSiteDescriptions.name(source.record().getSource())
                    + " does not lead yet or can't be reached from here; if no other site leads, run " + promote();
        }
        if (!sourceProbe.serves()) {
            return "the source has lost its majority" + ifItIsLost();
        }
        return source.tooOld()
                .orElseGet(() -> SourceHistoryRules.check(local, source, true) instanceof Step.Refuse refused
                        ? refused.why() + choice(source)
                        : stalled);
    }

    /** Whether the store at the source's address leads, but this site refuses that store's changes. */
    public boolean refusesSource() {
        SiteState source = sourceProbe.site();
        return source != null
                && local.record().getRole() == Role.FOLLOWS
                && source.leads()
                && sourceProbe.serves()
                && SourceHistoryRules.check(local, source, true) instanceof Step.Refuse;
    }

    public Optional<SiteState> leader() {
        return NextSourceSelector.leader(local, sourceProbe, others);
    }

    private String promote() {
        return SuggestedCliCommands.promote(
                local.site(),
                PromotionRules.objection(local, sourceProbe, heardRevision).isPresent()
                        || PromotionRules.objection(local, others).isPresent());
    }

    /** A source that has moved while this site could not reach it is as silent as one that is lost. */
    private String ifItHasMoved() {
        return "; if its addresses have changed, run " + SuggestedCliCommands.followElsewhere(local.site());
    }

    private String ifItIsLost() {
        return "; if it is lost, run " + promote();
    }

    /**
     * Builds the advice for choosing between the source's data and this site's. This site may have the last good copy,
     * so the advice ends with the command that keeps this site's data. If the source has taken over, the advice is only
     * to rejoin it.
     */
    private String choice(SiteState source) {
        // A promotion that is part of this site's own history can't be why the two have diverged.
        long knownEpoch =
                local.timelines().stream().mapToLong(Timeline::getEpoch).max().orElse(0);
        boolean hasTakenOver = local.relationTo(source).kind() == SiteHistoryRelation.Kind.PARTED
                && source.record().getPromotedEpoch() > knownEpoch;
        if (hasTakenOver) {
            return ": " + rejoin(source);
        }
        String giveUp = source.revision() > local.revision()
                ? "run " + SuggestedCliCommands.follow(local.site(), source.site(), true)
                : "start this site again with empty data directories";
        return ": if the source is right, " + giveUp + "; to keep this site's data and lead with it, run " + promote();
    }

    /**
     * Whether this site's revision is too high to follow the leader. Revisions never fall, and a leader skips revisions
     * only for a site that shares its history.
     */
    private boolean isAbove(SiteState leader) {
        return local.revision() > leader.revision() && !local.sharesTimelineWith(leader);
    }

    private String rejoin(SiteState leader) {
        return isAbove(leader)
                ? SuggestedCliCommands.lost(local.site())
                        + " lists the changes that only this site has; its revision is too"
                        + " high for a standby, so save them, and start it again with empty data directories"
                : rejoin(leader.site());
    }

    private String rejoin(Site leader) {
        return SuggestedCliCommands.lost(local.site()) + " lists the changes that only this site has, and "
                + SuggestedCliCommands.follow(local.site(), leader, true) + " saves them and makes it a standby";
    }

    private String ofSuperseded() {
        SiteState source = sourceProbe.site();
        String name = RemoteSiteDescriptions.name(local.record().getSource());
        if (source != null && sourceProbe.serves()) {
            String recover = SuggestedCliCommands.recover(local.site())
                    + " writes this site's own changes there and makes it a standby; without writing them, ";
            return name + " has taken over: " + (isAbove(source) ? "" : recover) + rejoin(source);
        }
        if (sourceProbe.reach() == SiteProbeResult.Reachability.REFUSES) {
            return name + " has taken over, and refuses this site (" + sourceProbe.why() + "); once that is corrected, "
                    + rejoin(local.record().getSource());
        }
        Optional<SiteState> leader = leader();
        if (leader.isPresent()) {
            return name + " has taken over, and now " + leader.get().name() + " leads: " + rejoin(leader.get());
        }
        return name + " has taken over, but "
                + (source == null ? "can't be asked (" + sourceProbe.why() + ")" : "does not lead")
                + "; if no other site leads, run " + promote();
    }

    private String ofUnfinishedSwitch(SiteState source) {
        if (source.hasYieldedTo(local)) {
            return SwitchoverRules.obstacle(local, source)
                    .map(why ->
                            "no site accepts writes, and " + why + "; to lead with this site's data, run " + promote())
                    .orElseGet(() -> ofSuccessor(local, source));
        }
        if (local.hasYieldedTo(source)
                && SwitchoverRules.obstacle(source, local).isEmpty()) {
            return ofSuccessor(source, local);
        }
        return "no site accepts writes, because this site and " + source.name()
                + " follow each other; to lead with this site's data, run " + promote();
    }

    private static String ofSuccessor(SiteState successor, SiteState yielded) {
        String unfinished = "a switch is unfinished, so no site accepts writes until " + successor.name();
        return successor.revision() < yielded.revision() || successor.isCopying()
                ? unfinished + " has all changes; to abort the switch, run "
                        + SuggestedCliCommands.abort(yielded.site())
                : unfinished + " takes over; if it can't reach the other site, run "
                        + SuggestedCliCommands.promote(successor.site(), true);
    }

    /** Returns the line for a leading site that has found another site that also accepts writes. */
    public static String ofCompetingLeader(SiteState here, Site listed, SiteState other, String refusal) {
        return other.name() + " accepts writes as well, and the two sites will not be merged"
                + (refusal.isEmpty() ? "" : " (it refused the request to stop: " + refusal + ")")
                + ": make it a standby with " + SuggestedCliCommands.follow(other.site(), here.site(), true)
                + ", or if another cluster now has that address, run "
                + SuggestedCliCommands.forget(here.site(), listed);
    }

    /** Returns the line for a leading site whose standby no longer follows it. */
    public static String ofStrayStandby(SiteState here, Site listed, SiteState standby) {
        List<String> source = SiteEndpoints.current(standby.record().getSource());
        if (TlsPolicy.overlap(source, here.site().getEndpointsList())) {
            return "the standby " + standby.name() + " still follows the cluster that this one has replaced, and may"
                    + " have changes that this site lacks: " + SuggestedCliCommands.status(standby.site())
                    + " shows how to keep either site's data";
        }
        return "the standby " + standby.name() + " does not follow this site: "
                + RemoteSiteDescriptions.whoLeads(standby) + "; if that is intended, run "
                + SuggestedCliCommands.forget(here.site(), listed);
    }

    /** Returns the line for a leading site that has lost changes which its standby has. */
    public static String ofRollback(SiteState here, SiteState standby) {
        return "this site lacks changes that its standby " + standby.name() + " has"
                + standby.relationTo(here).since() + ", as if its disks were rolled back: "
                + SuggestedCliCommands.status(standby.site()) + " shows how to keep either site's data";
    }

    /** Returns the line for a leading site that {@link SiteLeaseFence} keeps from serving. */
    public static String ofFence(SiteState here, Site standby) {
        return "this site accepts no writes, because its standby " + RemoteSiteDescriptions.name(standby)
                + " has not confirmed it within --site-lease; if that site is not being promoted, run "
                + SuggestedCliCommands.forget(here.site(), standby);
    }

    /** Returns what the operator should know before the next switch or promotion. */
    public static List<String> warnings(SiteState here, @Nullable SiteState source) {
        return source != null
                        && source.fitness().getSharedPrefixes() > here.fitness().getSharedPrefixes()
                ? List.of(
                        "this site is still copying the source's shared prefixes, and would not share them after a promotion")
                : List.of();
    }
}
