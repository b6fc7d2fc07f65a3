package io.lockstep.node.site.rules;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.share.ProtectionGap;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps of a planned switch, which loses nothing. Pure.
 *
 * <p>First the leading site yields: it becomes a standby of its successor, with a higher epoch than the successor's.
 * Neither site accepts writes now. The successor leads once it has all changes. If the successor declines instead, it
 * hands the role back with a still higher epoch. Each step names the epoch that it expects, so a successor can't both
 * decline and lead.
 */
public final class SwitchoverRules {
    /** The successor may lag by at most this many revisions, which it can apply in about a second. */
    private static final long MAX_BEHIND = 10_000;

    private SwitchoverRules() {}

    /**
     * Returns the change by which the leading site yields. No site accepts writes until the switch is complete, so this
     * first checks that the successor can take over.
     *
     * @param problem why the successor receives no changes; empty if it does
     * @throws KvException SITE_REFUSED, or SITE_NOT_READY if the obstacle is temporary
     */
    public static SetSite yieldTo(SiteState here, SiteState successor, String problem) {
        requireStandby(here, successor);
        requireFit(here, successor);
        if (!problem.isEmpty()) {
            throw notReady("it has a problem: " + problem);
        }
        if (successor.isCopying()) {
            throw notReady("it is still copying the keys of this site");
        }
        if (here.revision() - successor.revision() > MAX_BEHIND) {
            throw notReady("it is " + (here.revision() - successor.revision()) + " revisions behind");
        }
        if (successor.fitness().getSharedPrefixes() < here.fitness().getSharedPrefixes()) {
            throw notReady("it is still copying the shared prefixes");
        }
        // The new epoch exceeds those of both sites, so that the successor can tell this switch from older ones.
        FollowSource.Builder follow = FollowSource.newBuilder()
                .setSource(successor.site().toBuilder()
                        .setGuarded(successor.record().getSource().getGuarded()))
                .setEpoch(Math.max(here.epoch(), successor.epoch()) + 1)
                .setHandsOverShares(true)
                .setTerms(here.terms()
                        .setLeaseMillis(successor.fitness().getLeaseMillis())
                        .setCopiesUsers(successor.record().getCopiesUsers()));
        return here.change().setFollow(follow).build();
    }

    private static void requireStandby(SiteState here, SiteState successor) {
        if (successor.clusterId() == here.clusterId()) {
            throw RemoteSiteDescriptions.refusal(successor.name() + " is this site itself");
        }
        if (!successor.follows(here)) {
            throw RemoteSiteDescriptions.refusal(successor.name() + " does not follow this site");
        }
        if (successor.record().getPromoting()) {
            throw RemoteSiteDescriptions.refusal(successor.name() + " is being promoted");
        }
        SiteHistoryRelation relation = successor.relationTo(here);
        if (relation.hasOwnChanges() && !successor.isCopying()) {
            throw RemoteSiteDescriptions.refusal(
                    successor.name() + " can't take over: " + SourceHistoryRules.difference(relation));
        }
    }

    private static void requireFit(SiteState here, SiteState successor) {
        successor.tooOld().ifPresent(why -> {
            throw RemoteSiteDescriptions.refusal(why);
        });
        SiteFitness fitness = successor.fitness();
        if (!fitness.getAlarm().isEmpty()) {
            throw RemoteSiteDescriptions.refusal(successor.name() + " could not accept writes, because of its alarm "
                    + fitness.getAlarm() + ": see \"kv alarm list --endpoints " + successor.name() + "\"");
        }
        if (here.fitness().getLeases() > fitness.getMaxLeases()) {
            throw RemoteSiteDescriptions.refusal(
                    "this site has " + here.fitness().getLeases() + " leases, and " + successor.name()
                            + " can take over only " + fitness.getMaxLeases()
                            + ": revoke unused ones, or give its members as much memory as this site's");
        }
        ProtectionGap.of(here.protection(), successor.protection()).ifPresent(gap -> {
            String forUsers = ProtectionGap.CREATE_USERS + ", or copy this site's with "
                    + SuggestedCliCommands.followWithUsers(successor.site(), here.site());
            throw RemoteSiteDescriptions.refusal(gap.describe("this site", successor.name())
                    + ", so anybody could write there: " + gap.steps("that site", forUsers));
        });
    }

    private static KvException notReady(String why) {
        return new KvException.Failed(KvError.SITE_NOT_READY, why);
    }

    /** Returns why this site can never take over from the source that has yielded to it; empty if it can take over. */
    public static Optional<String> obstacle(SiteState here, SiteState source) {
        SiteHistoryRelation relation = here.relationTo(source);
        if (here.record().getCopyFirst() || relation.kind() == SiteHistoryRelation.Kind.AHEAD) {
            return Optional.empty();
        }
        if (relation.hasOwnChanges()) {
            return Optional.of(SourceHistoryRules.difference(relation));
        }
        return here.revision() > source.revision() && !source.record().getDeclined()
                ? Optional.of(
                        "this site has " + (here.revision() - source.revision()) + " revisions that its source lacks")
                : Optional.empty();
    }

    /**
     * Returns the change by which the successor takes over, or empty while it still lacks changes of the source.
     *
     * @param source the site that has yielded, or an etcd whose writers have stopped
     * @param leases the source's leases without keys
     * @param fresh the id and start of a new timeline
     * @throws KvException.Rejected SITE_REFUSED
     */
    public static Optional<SetSite> takeOver(
            SiteState here, SiteState source, List<SourceLease> leases, Timeline fresh) {
        obstacle(here, source).ifPresent(why -> {
            throw RemoteSiteDescriptions.refusal(why);
        });
        if (here.revision() < source.revision() || here.isCopying()) {
            return Optional.empty();
        }
        Lead.Builder lead = Lead.newBuilder().setEpoch(Math.max(source.epoch(), here.epoch() + 1));
        boolean isTakenBack = source.record().getDeclined() || here.revision() > source.revision();
        if (!isTakenBack) {
            lead.addAllLeases(leases).setAllLeases(true);
        }
        if (!source.isEtcd()) {
            lead.setStandby(source.site()).setYielded(isTakenBack ? here.record() : source.record());
        }
        lead.setTimeline(fresh.toBuilder().setCause(Timeline.Cause.SWITCH));
        return Optional.of(here.change().setLead(lead).build());
    }

    /**
     * Returns the change by which the successor aborts an unfinished switch.
     *
     * @param yieldedEpoch the epoch in which the source has yielded
     * @throws KvException.Rejected SITE_REFUSED
     */
    public static SetSite decline(SiteState here, long yieldedEpoch) {
        SiteRecord record = here.record();
        if (record.getRole() != Role.FOLLOWS) {
            throw RemoteSiteDescriptions.refusal(
                    here.leads()
                            ? "the switch is complete: this site leads"
                            : "this site was superseded by " + RemoteSiteDescriptions.name(record.getSource()));
        }
        if (here.epoch() > yieldedEpoch) {
            return SiteState.NO_CHANGE;
        }
        FollowSource.Builder back = FollowSource.newBuilder()
                .setSource(record.getSource())
                .setEpoch(yieldedEpoch + 1)
                .setCopyFirst(record.getCopyFirst())
                .setTerms(here.terms().setDeclined(true));
        return here.change().setFollow(back).build();
    }
}
