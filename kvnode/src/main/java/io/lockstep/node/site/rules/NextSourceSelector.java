package io.lockstep.node.site.rules;

import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the site that now leads if a standby's source does not, and makes the standby follow it if that loses no
 * changes. Pure.
 */
public final class NextSourceSelector {
    private NextSourceSelector() {}

    /** Returns the sites to ask: the one that the source names, and the others that this site knows. */
    public static List<Site> candidates(SiteState here, SiteProbeResult probe) {
        SiteState source = probe.site();
        if (probe.serves() || (source != null && source.follows(here))) {
            return List.of();
        }
        List<Site> sites = new ArrayList<>();
        if (source != null && !source.leads()) {
            sites.add(source.record().getSource());
        }
        sites.addAll(SiteRecords.sitesKnownTo(here.record()));
        return SiteRecords.distinct(sites, here.clusterId());
    }

    /**
     * Returns the site that leads in place of the source, if any. That is the site to which the source has handed over,
     * or a leading site with the same history and a higher epoch.
     */
    static Optional<SiteState> leader(SiteState here, SiteProbeResult probe, List<SiteProbeResult> candidates) {
        return candidates.stream()
                .filter(SiteProbeResult::serves)
                .flatMap(candidate -> Stream.ofNullable(candidate.site()))
                .filter(other ->
                        isNamedBy(probe.site(), other) || (isRelated(here, other) && other.epoch() > here.epoch()))
                .findFirst();
    }

    private static boolean isNamedBy(@Nullable SiteState source, SiteState other) {
        return source != null && !source.leads() && source.record().getSource().getClusterId() == other.clusterId();
    }

    static boolean isRelated(SiteState here, SiteState other) {
        return here.sharesTimelineWith(other) && !TimelineLists.areIndependent(here.timelines(), other.timelines());
    }

    /** Returns the change that makes this site follow the leader, or none if an operator has to decide. */
    public static SetSite follow(SiteState here, SiteProbeResult probe, SiteState leader) {
        SiteRecord record = here.record();
        if (record.getRole() != Role.FOLLOWS
                || record.getPromoting()
                || record.getCopyFirst()
                || !hasAllOf(here, probe.site(), leader)) {
            return SiteState.NO_CHANGE;
        }
        return here.change()
                .setFollow(FollowSource.newBuilder()
                        .setSource(StandbyAuthRules.withProtection(leader.site(), leader)
                                .setGuarded(record.getSource().getGuarded()))
                        .setEpoch(Math.max(here.epoch(), leader.epoch())))
                .build();
    }

    /**
     * Whether the new leading site has all of this site's changes. Without timelines, that is assumed only after a
     * planned switch; the keys are compared before the first change is accepted.
     */
    private static boolean hasAllOf(SiteState here, @Nullable SiteState source, SiteState leader) {
        SiteHistoryRelation relation = here.relationTo(leader);
        if (here.sharesTimelineWith(leader)) {
            return isRelated(here, leader) && relation.kind() == SiteHistoryRelation.Kind.BEHIND;
        }
        return source != null
                && here.follows(source)
                && source.follows(leader)
                && !source.isCopying()
                && !here.isCopying()
                && !relation.hasOwnChanges()
                && leader.revision() >= here.revision();
    }
}
