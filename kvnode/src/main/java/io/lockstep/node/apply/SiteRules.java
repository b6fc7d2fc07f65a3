package io.lockstep.node.apply;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which changes of a site's role are allowed. The epoch never falls, and a site needs a new epoch to start
 * leading. So if two sites claim to lead, the one with the higher epoch wins.
 */
final class SiteRules {
    /** A small limit is enough, because operators set up standbys by hand. */
    private static final int MAX_STANDBYS = 16;

    private SiteRules() {}

    /**
     * Returns the record after the change.
     *
     * @param clusterId the cluster id of this site
     * @throws KvException.Rejected SITE_CHANGED
     */
    static SiteRecord after(SiteRecord now, SetSite change, long clusterId) {
        require(
                change.getKnownEpoch() == now.getEpoch(),
                "this site is in epoch " + now.getEpoch() + ", and not in " + change.getKnownEpoch() + " any more");
        return switch (change.getChangeCase()) {
            case FOLLOW -> follow(now, change.getFollow(), clusterId);
            case SUPERSEDED -> superseded(now, change.getSuperseded());
            case LEAD -> lead(now, change.getLead());
            case STANDBY -> withStandby(now, change.getStandby(), clusterId);
            case CHANGE_NOT_SET -> throw refused("the command names no change");
        };
    }

    private static SiteRecord follow(SiteRecord now, FollowSource change, long clusterId) {
        Site source = change.getSource();
        require(source.getEndpointsCount() > 0, "no endpoint of the site to follow is given");
        require(source.getClusterId() != clusterId, "a site can't follow itself");
        requireNotOver(now, change.getEpoch());
        // A copy replaces this site's history, so the record of the last promotion is dropped too.
        SiteRecord.Builder follows = change.getCopyFirst() ? SiteRecord.newBuilder() : promotionOf(now);
        // An unfinished copy stays, as it can be continued from another source.
        return returned(follows, source)
                .setRole(Role.FOLLOWS)
                .setEpoch(change.getEpoch())
                .setSource(source)
                .setCopyFirst(change.getCopyFirst())
                .setCopiedRevision(now.getCopiedRevision())
                .setCopiedPieces(now.getCopiedPieces())
                .build();
    }

    private static SiteRecord superseded(SiteRecord now, FollowSource change) {
        require(now.getRole() != Role.FOLLOWS, "this site follows another one, so nobody can take over from it");
        if (now.getRole() == Role.LEADS) {
            requireNew(now, change.getEpoch());
        }
        requireNotOver(now, change.getEpoch());
        return SiteRecord.newBuilder()
                .setRole(Role.SUPERSEDED)
                .setEpoch(change.getEpoch())
                .setSource(change.getSource())
                .build();
    }

    private static SiteRecord lead(SiteRecord now, Lead change) {
        require(now.getRole() != Role.LEADS, "this site leads already");
        requireNew(now, change.getEpoch());
        require(
                now.getCopiedRevision() == 0,
                "the copy of the source at revision " + now.getCopiedRevision()
                        + " is incomplete: wait for it, or have it undone");
        require(change.getSkippedRevisions() >= 0, "revisions can't be skipped backwards");
        SiteRecord.Builder leads = promotionOf(change.getYielded()).setEpoch(change.getEpoch());
        if (change.getSkippedRevisions() > 0) {
            leads.setPromotedEpoch(change.getEpoch()).setFormerSource(now.getSource());
        }
        return change.hasStandby() ? leads.addStandbys(change.getStandby()).build() : leads.build();
    }

    private static SiteRecord withStandby(SiteRecord now, Site standby, long clusterId) {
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
        return returned(now.toBuilder(), standby)
                .clearStandbys()
                .addAllStandbys(standbys)
                .build();
    }

    /**
     * Copies the fields that describe the last promotion. They outlive planned switches, because the lost site may
     * return at any time.
     */
    private static SiteRecord.Builder promotionOf(SiteRecord record) {
        SiteRecord.Builder kept = SiteRecord.newBuilder()
                .setPromotedEpoch(record.getPromotedEpoch())
                .setSharedRevision(record.getSharedRevision())
                .setFirstRevision(record.getFirstRevision());
        return record.hasFormerSource() ? kept.setFormerSource(record.getFormerSource()) : kept;
    }

    /**
     * Clears the record's former source if the given site is that source: it is back, so the search for it can stop.
     */
    private static SiteRecord.Builder returned(SiteRecord.Builder record, Site site) {
        return record.getFormerSource().getClusterId() == site.getClusterId() ? record.clearFormerSource() : record;
    }

    private static void requireNotOver(SiteRecord now, long epoch) {
        require(epoch >= now.getEpoch(), "epoch " + epoch + " is over, this site is in " + now.getEpoch());
    }

    private static void requireNew(SiteRecord now, long epoch) {
        require(
                epoch > now.getEpoch(),
                "whoever begins to lead needs a new epoch, above " + now.getEpoch() + ", and not " + epoch);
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
