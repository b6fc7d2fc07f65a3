package io.lockstep.node.state.apply;

import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Computes the revision at which a site continues after a restore, a recovery or a promotion. Pure.
 *
 * <p><b>Problem.</b> A lost cluster may have used the next revisions, and can't be asked. Clients use revisions as
 * fencing tokens, so no number may name two changes. But Lua's JSON library writes only 14 digits, so a revision should
 * also stay below 10^14.
 *
 * <p><b>Rule.</b> The site continues at the current time, counted in units of 10 µs since 2026, plus 1,000 s for each
 * epoch. For example, a promotion to epoch 2 on 1 January 2027 continues at 3,153,800,000,000. The clock reaches 10^14
 * in 2057, and revisions keep rising after that.
 *
 * <p><b>Why it is safe.</b> A site that writes fewer than 100,000 revisions a second, on average since its jump, stays
 * behind the clock. So a later jump starts above all that the site has written.
 *
 * <p>A restore's jump is computed while a log entry is applied, so {@link #ofRestore} must never change its results.
 *
 * @param seen the newest revision that any site is known to have used
 */
public record RevisionJump(SiteRecord site, long seen, long nowMillis) {
    /** How far each epoch moves the revisions ahead of the clock. */
    private static final long EPOCH_MICROS = 1_000_000_000;

    /**
     * How far a forced cluster skips at least. The lost members can't have used that many revisions since the last
     * jump, unless the clock has overtaken their revision. It is far less than an epoch, so that a promotion starts
     * above a recovery even without knowing of it.
     */
    private static final long MIN_SKIPPED_MICROS = 100_000_000;

    /** A clock beyond this time, the year 2112, is wrong, and must not use up the revisions below 2^53. */
    private static final long MAX_MICROS = 1L << 52;

    /** A backup knows nothing of later promotions, so a restore starts above those of this many further epochs. */
    private static final long UNKNOWN_EPOCHS = 10;

    /** Its origin is the beginning of 2026. */
    private static final Unit TEN_MICROS = new Unit(10, 1_767_225_600_000_000L);

    /** The unit of releases up to 0.9.0, whose jumps have 16 digits. A site that has made such a jump keeps it. */
    private static final Unit MICROS = new Unit(1, 0);

    /** The time that one revision stands for, and the time of revision 0. */
    private record Unit(long micros, long originMicros) {
        long revisionAt(long timeMicros) {
            return (timeMicros - originMicros) / micros;
        }
    }

    /**
     * Returns the revision at which a cluster continues that is restored from a backup of this site. If earlier jumps
     * have put the site further ahead of the clock than a restore would, it keeps that offset.
     */
    public long ofRestore() {
        long offset = offsets(site.getTimelinesList().stream())
                .reduce((site.getEpoch() + UNKNOWN_EPOCHS) * perEpoch(), Math::max);
        long byClock = clock() + offset;
        return byClock > seen && isPlausible(byClock) ? byClock : above(perEpoch(), 0);
    }

    /** Returns the revision at which a site continues that is promoted to this epoch. */
    public long ofPromotion(long epoch) {
        return afterRestores(perEpoch(), epoch);
    }

    /** Returns the revision at which members continue that are forced to form a new cluster without the others. */
    public long ofRecovery() {
        return afterRestores(MIN_SKIPPED_MICROS / unit().micros(), site.getEpoch());
    }

    /**
     * Like {@link #above}. But for some hours after a restore, a site is ahead of its epoch. It then keeps the
     * restore's offset from the clock instead of adding the margin. So it starts above all that the restored cluster has
     * written, and below a second restore.
     */
    private long afterRestores(long margin, long epoch) {
        boolean isAhead = clock() + epoch * perEpoch() < seen + margin;
        return offsets(site.getTimelinesList().stream()
                        .filter(timeline -> timeline.getCause() == Timeline.Cause.RESTORE))
                .filter(offset -> offset > (epoch + 1) * perEpoch())
                .map(offset -> clock() + offset)
                .filter(byRestore -> isAhead && byRestore > seen && isPlausible(byRestore))
                .max()
                .orElse(above(margin, epoch));
    }

    /**
     * Returns the revision that the rule gives for this epoch. If that is less than {@code margin} above the newest
     * revision, or is implausibly high, then a clock is or was wrong. In that case the site skips only the margin, plus
     * an offset that is derived from the time. The offset makes two such jumps end at different revisions.
     */
    private long above(long margin, long epoch) {
        long byClock = clock() + epoch * perEpoch();
        return byClock >= seen + margin && isPlausible(byClock)
                ? byClock
                : seen + margin + Math.floorMod(clock(), margin);
    }

    /** Returns how far ahead of the clock each timeline began. A start before the unit's origin says nothing. */
    private LongStream offsets(Stream<Timeline> timelines) {
        return timelines
                .filter(timeline -> revisionAt(timeline.getStartedMillis()) > 0)
                .mapToLong(timeline -> timeline.getFirstRevision() - revisionAt(timeline.getStartedMillis()));
    }

    /** The timelines count too, because a standby learns of its source's jump before it makes that jump itself. */
    private Unit unit() {
        long highest = site.getTimelinesList().stream()
                .mapToLong(Timeline::getFirstRevision)
                .reduce(seen, Math::max);
        return highest > TEN_MICROS.revisionAt(MAX_MICROS) || SiteRestoreRules.owesJumpInMicros(site)
                ? MICROS
                : TEN_MICROS;
    }

    private boolean isPlausible(long revision) {
        return revision <= unit().revisionAt(MAX_MICROS);
    }

    private long perEpoch() {
        return EPOCH_MICROS / unit().micros();
    }

    private long clock() {
        return revisionAt(nowMillis);
    }

    private long revisionAt(long millis) {
        return unit().revisionAt(TimeUnit.MILLISECONDS.toMicros(millis));
    }
}
