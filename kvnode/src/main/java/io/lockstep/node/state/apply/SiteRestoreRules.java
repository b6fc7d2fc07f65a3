package io.lockstep.node.state.apply;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import java.util.List;

/**
 * Decides which site record a state gets when it is restored from a backup, or when one member is forced to continue as
 * a new cluster without the others. The site record says whether the site leads or follows another site, and which
 * history it has. {@link RevisionJump} decides at which revision the site continues.
 *
 * @param now the site record in the backup, or in the state of the member that continues alone
 * @param revision the newest revision of that state
 */
public record SiteRestoreRules(SiteRecord now, long clusterId, long revision) {
    /** The start time of a restore's timeline until the first leader has made the jump. */
    private static final long AWAITS_JUMP = -2;

    /** The same in a state that release 0.9.0 has restored. Its members must jump as that release does. */
    private static final long AWAITS_JUMP_IN_MICROS = -1;

    /**
     * Whether a forced new cluster may skip revisions. A site that does not lead must keep its source's revisions. A
     * standby accepts a gap only if a timeline explains it, so a site that has standbys but no timelines skips none
     * either.
     */
    public static boolean maySkip(SiteRecord now) {
        return now.getRole() == Role.LEADS && (now.getTimelinesCount() > 0 || now.getStandbysCount() == 0);
    }

    /**
     * Returns the record of a leading cluster that is restored from a backup of this site. All members must compute the
     * same record, so the new timeline has no id yet.
     */
    public SiteRecord restored(long skippedRevisions) {
        return now.getTimelinesCount() == 0 ? SiteRecord.getDefaultInstance() : branched(skippedRevisions, 0);
    }

    /**
     * Like {@link #restored}, but leaves the jump to the first leader, because the members are restored separately and
     * can't agree on a time.
     *
     * @param usedRevisions how many revisions the original cluster is known to have used after the backup
     */
    SiteRecord awaitingJump(long usedRevisions) {
        return branched(usedRevisions, AWAITS_JUMP);
    }

    static boolean awaitsJump(SiteRecord site) {
        int count = site.getTimelinesCount();
        long started = count == 0 ? 0 : site.getTimelines(count - 1).getStartedMillis();
        return (started == AWAITS_JUMP || started == AWAITS_JUMP_IN_MICROS) && site.getRole() == Role.LEADS;
    }

    /** Whether release 0.9.0 has restored this state, so that its other members may have jumped to 16 digits. */
    static boolean owesJumpInMicros(SiteRecord site) {
        return site.getTimelinesList().stream()
                .anyMatch(timeline -> timeline.getStartedMillis() == AWAITS_JUMP_IN_MICROS);
    }

    /** Returns the record after the jump that it {@linkplain #awaitsJump awaits}. */
    SiteRecord jumped(long leaderMillis) {
        int last = now.getTimelinesCount() - 1;
        Timeline timeline = now.getTimelines(last);
        long start = new RevisionJump(now, timeline.getFirstRevision() - 1, leaderMillis).ofRestore();
        return now.toBuilder()
                .setTimelines(
                        last,
                        timeline.toBuilder().setFirstRevision(start + 1).setStartedMillis(Math.max(0, leaderMillis)))
                .build();
    }

    /** Returns a record with a new timeline, even if this site has none. A gap needs one to explain it to standbys. */
    SiteRecord branched(long skippedRevisions, long startedMillis) {
        List<Timeline> timelines = now.getTimelinesList();
        long epoch =
                timelines.isEmpty() ? 0 : timelines.get(timelines.size() - 1).getEpoch();
        return SiteRecord.newBuilder()
                .setEpoch(epoch)
                .addAllMarks(now.getMarksList())
                .addAllTimelines(SiteRecords.newest(timelines))
                .addTimelines(Timeline.newBuilder()
                        .setCause(Timeline.Cause.RESTORE)
                        .setEpoch(epoch)
                        .setStartedMillis(startedMillis)
                        .setParentRevision(revision)
                        .setFirstRevision(revision + skippedRevisions + 1))
                .build();
    }

    /**
     * Returns the record after one member of this site has become a cluster of its own. It may lack the newest writes,
     * so a leading site begins a timeline, as after a restore. It keeps its role, and the sites that it knows.
     */
    public SiteRecord forced(long skippedRevisions) {
        return now.getRole() == Role.LEADS
                ? now.toBuilder()
                        .clearMarkedTerm()
                        .clearTimelines()
                        .addAllTimelines(restored(skippedRevisions).getTimelinesList())
                        .build()
                : now;
    }

    /** Returns the record of a cluster that is restored from a backup of this site, and follows these endpoints. */
    public SiteRecord restoredToFollow(List<String> endpoints) {
        // A standby has its source's revisions, so a backup of either one will do. If the backup is a standby's, the
        // source's id is left unknown (0) for now.
        long sourceId = now.getRole() == Role.LEADS ? clusterId : 0;
        return SiteRecords.roleIndependentFields(now)
                .setRole(Role.FOLLOWS)
                .setEpoch(now.getEpoch())
                .setSource(Site.newBuilder()
                        .setClusterId(sourceId)
                        .addAllEndpoints(endpoints)
                        .setGuarded(true))
                .build();
    }
}
