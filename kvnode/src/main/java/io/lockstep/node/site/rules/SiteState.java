package io.lockstep.node.site.rules;

import io.lockstep.node.base.version.ReleaseNumber;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.FollowTerms;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.List;
import java.util.Optional;

/**
 * The state of a site, this one or another, as reported by one of its members. It is the input of all rules.
 *
 * @param site its cluster id, and the endpoints by which it is known
 * @param record a plain etcd has the default record, so it leads and knows no other site
 * @param isEtcd whether the site is a plain etcd, which has no timelines and can't hand out its users
 */
public record SiteState(Site site, long revision, SiteRecord record, SiteFitness fitness, boolean isEtcd) {
    /** The value that means that there is no change to propose. */
    public static final SetSite NO_CHANGE = SetSite.getDefaultInstance();

    public long clusterId() {
        return site.getClusterId();
    }

    public long epoch() {
        return record.getEpoch();
    }

    public List<Timeline> timelines() {
        return record.getTimelinesList();
    }

    /** Returns the site's protection. Of an etcd, or of a release before 0.9.0, only its users are known. */
    public Protection protection() {
        return fitness.getProtection().toBuilder()
                .setUsers(fitness.getAuthEnabled())
                .build();
    }

    public String name() {
        return RemoteSiteDescriptions.name(site);
    }

    public boolean leads() {
        return record.getRole() == Role.LEADS;
    }

    /** Whether this site follows the other one. A source id of 0 (unknown) matches any cluster. */
    public boolean follows(SiteState other) {
        long source = record.getSource().getClusterId();
        return record.getRole() == Role.FOLLOWS && (source == other.clusterId() || source == 0);
    }

    /** Whether this site has yielded to the other one in a planned switch, and the other one has not taken over yet. */
    public boolean hasYieldedTo(SiteState other) {
        return record.getRole() == Role.FOLLOWS
                && record.getSource().getClusterId() == other.clusterId()
                && other.follows(this)
                && epoch() > other.epoch();
    }

    /**
     * Whether an operator has requested a full copy of the source's keys, or a copy has begun, and that copy is not
     * complete yet.
     */
    boolean isCopying() {
        return record.getCopyFirst() || record.getCopiedRevision() > 0;
    }

    /**
     * Returns why this site's feature level is too low to replicate with it, and what to do; empty if it is not. Such a
     * site may lack the timelines and term ids that reveal lost changes.
     */
    public Optional<String> tooOld() {
        return isEtcd || fitness.getFeatureLevel() >= FeatureLevel.FLOOR
                ? Optional.empty()
                : Optional.of(name() + " is below feature level " + FeatureLevel.FLOOR + ": if it runs "
                        + ReleaseNumber.PREVIOUS + ", run " + SuggestedCliCommands.finishUpgrade(site)
                        + " with the kv of that release; otherwise upgrade it");
    }

    History history() {
        return SiteHistoryRelation.history(record, revision);
    }

    SiteHistoryRelation relationTo(SiteState other) {
        return SiteHistoryRelation.of(record, revision, other.record, other.revision);
    }

    boolean sharesTimelineWith(SiteState other) {
        return TimelineLists.lastShared(timelines(), other.timelines()) >= 0;
    }

    SiteState withoutTimelines() {
        return new SiteState(
                site, revision, record.toBuilder().clearTimelines().clearMarks().build(), fitness, isEtcd);
    }

    /** Returns a builder for a change that is rejected if the site's epoch has changed by the time it is applied. */
    public SetSite.Builder change() {
        return SetSite.newBuilder().setKnownEpoch(epoch());
    }

    /** Returns a builder for the settings with which this site follows a source, preset to the current values. */
    FollowTerms.Builder terms() {
        return FollowTerms.newBuilder()
                .setOrderedCopy(record.getOrderedCopy())
                .addAllOthers(SiteRecords.sitesKnownTo(record))
                .setCopiesUsers(record.getCopiesUsers());
    }
}
