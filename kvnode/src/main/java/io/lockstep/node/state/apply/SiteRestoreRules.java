package io.lockstep.node.state.apply;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides which site record and which revision a state gets when it is restored from a backup, or when one member is
 * forced to continue as a new cluster without the others. The site record says whether the site leads or follows
 * another site, and which history it has.
 *
 * @param now the site record in the backup, or in the state of the member that continues alone
 * @param revision the newest revision of that state
 */
public record SiteRestoreRules(SiteRecord now, long clusterId, long revision) {
    /** How far each epoch moves the revisions ahead of the clock: see {@link #startAbove}. */
    public static final long REVISIONS_PER_EPOCH = 1_000_000_000;

    /**
     * The minimum number of revisions to skip. The lost members can't have used that many since the last skip, unless
     * the clock has overtaken their revision. It is far less than {@link #REVISIONS_PER_EPOCH}, so that a promotion
     * starts above a recovery even without knowing of it.
     */
    private static final long MIN_SKIPPED = 100_000_000;

    /** A clock beyond this time, the year 2112, is wrong, and must not use up the revisions below 2^53. */
    private static final long MAX_MICROS = 1L << 52;

    /** A backup knows nothing of later promotions, so a restore starts above those of this many further epochs. */
    private static final long UNKNOWN_EPOCHS = 10;

    /** The start time of a restore's timeline until the first leader has made the jump. */
    private static final long AWAITS_JUMP = -1;

    /**
     * Returns the revision at which a cluster continues that is restored from a backup of this site.
     *
     * <p>As after a promotion, this is the time in microseconds plus an offset, so a later restore starts above all
     * that an earlier one has written. If earlier jumps have put the site further ahead of the clock, it keeps that
     * offset.
     *
     * @param seen the newest revision that the original cluster is known to have used
     */
    public static long startOfRestore(SiteRecord site, long seen, long nowMillis) {
        long offset = offsets(site.getTimelinesList().stream())
                .reduce((site.getEpoch() + UNKNOWN_EPOCHS) * REVISIONS_PER_EPOCH, Math::max);
        long byClock = micros(nowMillis) + offset;
        return byClock > seen && byClock <= MAX_MICROS
                ? byClock
                : startAbove(seen, REVISIONS_PER_EPOCH, 0, micros(nowMillis));
    }

    /**
     * Returns the revision at which a promoted site continues.
     *
     * @param seen the newest revision that any site is known to have used
     */
    public static long startOfPromotion(SiteRecord site, long seen, long epoch, long nowMillis) {
        return startAfterRestores(site, seen, REVISIONS_PER_EPOCH, epoch, micros(nowMillis));
    }

    /**
     * Like {@link #startAbove}. But for some hours after a restore, a site is ahead of its epoch. It then keeps the
     * restore's offset from the clock instead of adding the margin, so that a second restore starts above it.
     */
    private static long startAfterRestores(SiteRecord site, long seen, long margin, long epoch, long nowMicros) {
        long byEpoch = startAbove(seen, margin, epoch, nowMicros);
        return offsets(site.getTimelinesList().stream()
                        .filter(timeline -> timeline.getCause() == Timeline.Cause.RESTORE))
                .filter(offset -> offset > (epoch + 1) * REVISIONS_PER_EPOCH)
                .map(offset -> nowMicros + offset)
                .filter(byRestore -> byRestore > seen && byRestore < byEpoch)
                .max()
                .orElse(byEpoch);
    }

    /** Returns how far ahead of the clock each timeline began. */
    private static LongStream offsets(Stream<Timeline> timelines) {
        return timelines
                .filter(timeline -> timeline.getStartedMillis() > 0)
                .mapToLong(timeline -> timeline.getFirstRevision() - micros(timeline.getStartedMillis()));
    }

    private static long micros(long millis) {
        return TimeUnit.MILLISECONDS.toMicros(millis);
    }

    /**
     * Returns how many revisions a forced new cluster skips, because clients may have seen revisions that it lacks. As
     * with promotions, a cluster that is forced later starts above every revision that this one has written.
     */
    public static long skippedByForce(SiteRecord site, long revision, long nowMicros) {
        return startAfterRestores(site, revision, MIN_SKIPPED, site.getEpoch(), nowMicros) - revision;
    }

    /**
     * Returns the revision at which a site continues after a recovery or a promotion. This is normally the current time
     * in microseconds, plus {@link #REVISIONS_PER_EPOCH} for each epoch. For example, in epoch 2 and at the time
     * 1,800,000,000,000,000, the site continues at revision 1,800,002,000,000,000.
     *
     * <p>If that number is less than {@code margin} above the current revision, or is implausibly high, then a clock is
     * or was wrong. In that case the site skips only {@code margin} revisions, plus an offset that is derived from the
     * time. The offset makes two such skips end at different revisions.
     */
    public static long startAbove(long revision, long margin, long epoch, long nowMicros) {
        long byClock = nowMicros + epoch * REVISIONS_PER_EPOCH;
        return byClock >= revision + margin && byClock <= MAX_MICROS
                ? byClock
                : revision + margin + Math.floorMod(nowMicros, margin);
    }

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
        return count > 0
                && site.getTimelines(count - 1).getStartedMillis() == AWAITS_JUMP
                && site.getRole() == Role.LEADS;
    }

    /** Returns the record after the jump that it {@linkplain #awaitsJump awaits}. */
    SiteRecord jumped(long leaderMillis) {
        int last = now.getTimelinesCount() - 1;
        Timeline timeline = now.getTimelines(last);
        long start = startOfRestore(now, timeline.getFirstRevision() - 1, leaderMillis);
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
