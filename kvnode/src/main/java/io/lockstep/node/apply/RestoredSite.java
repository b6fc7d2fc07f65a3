package io.lockstep.node.apply;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import java.util.List;

/**
 * Decides which site record a state gets when it starts a new log.
 *
 * @param now the record in the backup, or in the state of the member that continues alone
 * @param revision the newest revision of that state
 */
public record RestoredSite(SiteRecord now, long clusterId, long revision) {
    /**
     * Returns the record of a cluster that is restored from a backup of this site, and leads. All members must come to
     * the same record, so the new timeline has no id yet.
     */
    public SiteRecord restored(long skippedRevisions) {
        List<Timeline> timelines = now.getTimelinesList();
        if (timelines.isEmpty()) {
            return SiteRecord.getDefaultInstance();
        }
        long epoch = timelines.get(timelines.size() - 1).getEpoch();
        return SiteRecord.newBuilder()
                .setEpoch(epoch)
                .addAllTimelines(SiteRecords.newest(timelines))
                .addTimelines(Timeline.newBuilder()
                        .setCause(Timeline.Cause.RESTORE)
                        .setEpoch(epoch)
                        .setParentRevision(revision)
                        .setFirstRevision(revision + skippedRevisions + 1))
                .build();
    }

    /**
     * Returns the record after one member of this site has become a cluster of its own. It may lack the newest writes,
     * so a leading site begins a timeline, as after a restore. It keeps its role, and the sites that it knows.
     */
    public SiteRecord forced() {
        return now.getRole() == Role.LEADS
                ? now.toBuilder()
                        .clearTimelines()
                        .addAllTimelines(restored(0).getTimelinesList())
                        .build()
                : now;
    }

    /** Returns the record of a cluster that is restored from a backup of this site, and follows these endpoints. */
    public SiteRecord restoredToFollow(List<String> endpoints) {
        // A standby has its source's revisions, so a backup of either one will do. If the backup is a standby's, the
        // source's id is left unknown (0) for now.
        long sourceId = now.getRole() == Role.LEADS ? clusterId : 0;
        return SiteRecords.lasting(now)
                .setRole(Role.FOLLOWS)
                .setEpoch(now.getEpoch())
                .setSource(Site.newBuilder().setClusterId(sourceId).addAllEndpoints(endpoints))
                .build();
    }
}
