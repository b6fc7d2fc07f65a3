package io.lockstep.node.state.apply;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.FollowTerms;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.LearnSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which changes to a site's role and site record are allowed, and computes the new record. A <em>site</em> is a
 * whole cluster, which either leads (accepts writes), follows another site, or has been superseded by a promoted site.
 * The record's <em>epoch</em> never decreases, and a site needs a higher epoch to replace another site as the leading
 * site.
 *
 * <p>Stored commands below feature level 3 have no timelines and no terms. They must yield the same record as in the
 * release that wrote them, so the fields for those stay empty until a command has set them.
 */
public final class SiteRoleTransitions {
    /** A small limit is enough, because operators set up standbys by hand. */
    private static final int MAX_STANDBYS = 16;

    private final SiteRecord now;
    private final long clusterId;
    private final long revision;

    /** @param revision the site's newest revision */
    public SiteRoleTransitions(SiteRecord now, long clusterId, long revision) {
        this.now = now;
        this.clusterId = clusterId;
        this.revision = revision;
    }

    /**
     * Returns the record after the change.
     *
     * @throws KvException.Rejected SITE_CHANGED
     */
    public SiteRecord after(SetSite change) {
        require(
                change.getKnownEpoch() == now.getEpoch(),
                "this site is in epoch " + now.getEpoch() + ", and not in " + change.getKnownEpoch() + " any more");
        SiteRecord.Builder next = switch (change.getChangeCase()) {
            case FOLLOW -> follow(change.getFollow());
            case SUPERSEDED -> superseded(change.getSuperseded());
            case LEAD -> lead(change.getLead()).addAllMarks(now.getMarksList());
            case STANDBY -> withStandby(change.getStandby());
            case LEARN -> learn(change.getLearn());
            case BEGIN -> begin(change.getBegin());
            case PROMOTING -> promoting();
            case CHANGE_NOT_SET -> throw refused("the command names no change");
        };
        return next.build();
    }

    private SiteRecord.Builder follow(FollowSource change) {
        Site source = change.getSource();
        require(source.getEndpointsCount() > 0, "no endpoint of the site to follow is given");
        require(source.getClusterId() != clusterId, "a site can't follow itself");
        requireNotOver(change.getEpoch());
        // A copy replaces this site's history, so the record of the last promotion is dropped too.
        SiteRecord.Builder follows = change.getCopyFirst()
                ? SiteRecords.roleIndependentFields(now)
                : withPromotion(SiteRecords.roleIndependentFields(now), now);
        FollowTerms terms = change.getTerms();
        if (change.hasTerms()) {
            withOthers(follows, terms.getOthersList())
                    .setDeclined(terms.getDeclined())
                    .setLeaseMillis(Math.max(now.getLeaseMillis(), terms.getLeaseMillis()))
                    .setCopiesUsers(terms.getCopiesUsers());
        }
        if (change.getCopyFirst() && (change.hasTerms() || now.hasOrderedCopy())) {
            follows.setOrderedCopy(change.hasTerms() ? terms.getOrderedCopy() : now.getOrderedCopy());
        }
        // An unfinished copy stays, as it can be continued from another source with the same history.
        return returned(follows, source)
                .setRole(Role.FOLLOWS)
                .setEpoch(change.getEpoch())
                .setSource(source)
                .setCopyFirst(change.getCopyFirst())
                .setCopiedRevision(now.getCopiedRevision())
                .setCopiedPieces(now.getCopiedPieces());
    }

    private SiteRecord.Builder superseded(FollowSource change) {
        require(now.getRole() != Role.FOLLOWS, "this site follows another one, so nobody can take over from it");
        if (now.getRole() == Role.LEADS) {
            requireNew(change.getEpoch());
        }
        requireNotOver(change.getEpoch());
        SiteRecord.Builder superseded = SiteRecords.roleIndependentFields(now);
        if (now.getTimelinesCount() > 0) {
            withOthers(superseded, SiteRecords.sitesKnownTo(now));
        }
        return superseded.setRole(Role.SUPERSEDED).setEpoch(change.getEpoch()).setSource(change.getSource());
    }

    private SiteRecord.Builder lead(Lead change) {
        require(now.getRole() != Role.LEADS, "this site leads already");
        require(
                now.getCopiedRevision() == 0,
                "the copy of the source at revision " + now.getCopiedRevision()
                        + " is incomplete: wait for it, or roll it back");
        long skipped = change.getSkippedRevisions();
        require(skipped >= 0, "revisions can't be skipped backwards");
        if (change.getTimeline().getCause() == Timeline.Cause.DETACH) {
            // The epoch stays, because the source continues to lead.
            return withTimeline(SiteRecord.newBuilder().setEpoch(now.getEpoch()), now.getTimelinesList(), change);
        }
        requireNew(change.getEpoch());
        SiteRecord.Builder leads = withPromotion(SiteRecord.newBuilder(), change.getYielded())
                .setEpoch(change.getEpoch())
                .setCopiesUsers(now.getCopiesUsers());
        if (skipped > 0) {
            require(now.getLeaseMillis() == 0 || now.getPromoting(), "the promotion was cancelled in the meantime");
            leads.setPromotedEpoch(change.getEpoch())
                    .setFormerSource(now.getSource())
                    .setSharedRevision(revision)
                    .setFirstRevision(revision + skipped + 1);
        }
        if (change.hasStandby()) {
            leads.addStandbys(change.getStandby());
        }
        return change.hasTimeline() ? withInheritance(leads, change) : leads;
    }

    /** Adds the new timeline, and the other sites that this site or the yielding site knew. */
    private SiteRecord.Builder withInheritance(SiteRecord.Builder leads, Lead change) {
        SiteRecord yielded = change.getYielded();
        Set<Long> named = Set.copyOf(List.of(
                change.getStandby().getClusterId(), leads.getFormerSource().getClusterId()));
        List<Site> others = Stream.concat(SiteRecords.sitesKnownTo(now).stream(), yielded.getOthersList().stream())
                .filter(site -> !named.contains(site.getClusterId()))
                .toList();
        // The other site's list may be newer or longer. It replaces this site's only if it is known to cover it.
        boolean isCovered = yielded.getTimelinesCount() > 0
                && relationTo(SiteHistoryRelation.history(yielded, 0), SiteHistoryRelation.history(now, revision))
                                .kind()
                        == SiteHistoryRelation.Kind.BEHIND;
        SiteRecord parent = isCovered ? yielded : now;
        return withTimeline(withOthers(leads, others), parent.getTimelinesList(), change);
    }

    private SiteRecord.Builder withTimeline(SiteRecord.Builder leads, List<Timeline> earlier, Lead change) {
        return leads.addAllTimelines(SiteRecords.newest(earlier))
                .addTimelines(change.getTimeline().toBuilder()
                        .setEpoch(leads.getEpoch())
                        .setParentRevision(revision)
                        .setFirstRevision(revision + change.getSkippedRevisions() + 1));
    }

    private SiteRecord.Builder withStandby(Site standby) {
        require(now.getRole() == Role.LEADS, "this site does not lead: register at the one that does");
        require(standby.getClusterId() != clusterId, "a site can't follow itself");
        List<Site> standbys = new ArrayList<>(now.getStandbysList());
        // A new cluster at the same addresses replaces the old one.
        standbys.removeIf(known -> known.getClusterId() == standby.getClusterId()
                || known.getEndpointsList().equals(standby.getEndpointsList()));
        // A standby without endpoints is a request to remove it.
        if (standby.getEndpointsCount() > 0) {
            require(standbys.size() < MAX_STANDBYS, "this site has " + MAX_STANDBYS + " standbys already");
            standbys.add(standby);
        }
        return returned(now.toBuilder(), standby).clearStandbys().addAllStandbys(standbys);
    }

    private SiteRecord.Builder learn(LearnSource change) {
        require(
                now.getRole() == Role.FOLLOWS
                        && now.getSource()
                                .getEndpointsList()
                                .equals(change.getSource().getEndpointsList()),
                "the source of this site has changed in the meantime");
        requireNotOver(change.getEpoch());
        History learned = History.newBuilder()
                .addAllTimelines(change.getTimelinesList())
                .addAllMarks(change.getMarksList())
                .setRevision(now.getOrderedCopy().getRevision())
                .build();
        // The proposer has checked this too, but the site may have received more changes since.
        require(
                !relationTo(learned, SiteRecords.requiredHistory(now, revision)).hasOwnChanges(),
                "this site has changes that those timelines lack");
        SiteRecord.Builder next = withOthers(now.toBuilder(), change.getOthersList())
                .setSource(change.getSource())
                .setEpoch(change.getEpoch())
                .setLeaseMillis(Math.max(now.getLeaseMillis(), change.getLeaseMillis()))
                .setDeclined(now.getDeclined() && change.getEpoch() == now.getEpoch());
        return now.getCopyFirst() ? next.setOrderedCopy(learned) : withHistory(next, learned);
    }

    private static SiteRecord.Builder withHistory(SiteRecord.Builder record, History history) {
        return record.clearTimelines()
                .addAllTimelines(history.getTimelinesList())
                .clearMarks()
                .addAllMarks(history.getMarksList());
    }

    /** Compares this site's history with another one, whose newest revision does not matter. */
    private static SiteHistoryRelation relationTo(History other, History held) {
        return SiteHistoryRelation.of(
                held, other.toBuilder().setRevision(Long.MAX_VALUE).build());
    }

    private SiteRecord.Builder begin(Timeline timeline) {
        SiteRecord.Builder next = now.toBuilder();
        int count = now.getTimelinesCount();
        if (TimelineLists.awaitsId(now.getTimelinesList())) {
            Timeline restored = now.getTimelines(count - 1);
            long startedMillis = (restored.getStartedMillis() > 0 ? restored : timeline).getStartedMillis();
            return next.setTimelines(
                    count - 1, restored.toBuilder().setId(timeline.getId()).setStartedMillis(startedMillis));
        }
        if (count > 0 || now.getRole() != Role.LEADS) {
            return next;
        }
        // A site that has never followed another one has written all revisions since its bootstrap itself.
        long parent = now.getEpoch() == 0 && timeline.getParentRevision() > 0
                ? Math.min(timeline.getParentRevision(), revision)
                : revision;
        return next.addTimelines(timeline.toBuilder()
                .setEpoch(now.getEpoch())
                .setParentRevision(parent)
                .setFirstRevision(parent + 1));
    }

    private SiteRecord.Builder promoting() {
        require(now.getRole() != Role.LEADS, "this site leads already");
        return now.toBuilder().setPromoting(true);
    }

    /** Returns the record after a copy of the source is complete. */
    public SiteRecord afterCopy() {
        SiteRecord.Builder next = now.toBuilder().clearCopiedRevision().clearCopiedPieces();
        if (now.getCopyFirst()) {
            withHistory(next, now.getOrderedCopy());
        }
        return next.clearCopyFirst().clearOrderedCopy().build();
    }

    private SiteRecord.Builder withOthers(SiteRecord.Builder record, List<Site> sites) {
        return record.clearOthers().addAllOthers(SiteRecords.distinct(sites, clusterId));
    }

    /**
     * Copies the fields that describe the last promotion. They outlive planned switches, because the lost site may
     * return at any time.
     */
    private static SiteRecord.Builder withPromotion(SiteRecord.Builder record, SiteRecord from) {
        record.setPromotedEpoch(from.getPromotedEpoch())
                .setSharedRevision(from.getSharedRevision())
                .setFirstRevision(from.getFirstRevision());
        return from.hasFormerSource() ? record.setFormerSource(from.getFormerSource()) : record;
    }

    /** Removes a site that has returned or been forgotten from the sites that this one keeps looking for. */
    private static SiteRecord.Builder returned(SiteRecord.Builder record, Site site) {
        List<Site> others = SiteRecords.distinct(record.getOthersList(), site.getClusterId());
        record.clearOthers().addAllOthers(others);
        return record.getFormerSource().getClusterId() == site.getClusterId() ? record.clearFormerSource() : record;
    }

    private void requireNotOver(long epoch) {
        require(epoch >= now.getEpoch(), "epoch " + epoch + " is over, this site is in " + now.getEpoch());
    }

    private void requireNew(long epoch) {
        require(
                epoch > now.getEpoch(),
                "a new leading site needs an epoch above " + now.getEpoch() + ", but the command has " + epoch);
    }

    private static void require(boolean possible, String otherwise) {
        if (!possible) {
            throw refused(otherwise);
        }
    }

    static KvException.Rejected refused(String why) {
        return new KvException.Rejected(KvError.SITE_CHANGED, why);
    }
}
