package io.lockstep.node.serve.upkeep;

import io.lockstep.node.config.CompactionRule;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when history is compacted automatically, and up to which revision. It implements etcd's two modes: keeping
 * the history of a period, and keeping a number of revisions. The {@link CompactionRule} setting selects the mode.
 * {@link AutoCompaction} polls the policy and proposes the compaction command.
 *
 * <p>A policy reads no clock and does no I/O itself. Only one thread calls it.
 */
sealed interface RetentionPolicy {
    /** Returns the policy for this setting, or empty if history is compacted only when a client asks. */
    static Optional<RetentionPolicy> of(CompactionRule setting, RetentionAgeStore ageStore, long nowNanos) {
        return switch (setting) {
            case CompactionRule.Periodic periodic ->
                Optional.of(new Periodic(periodic.retention(), ageStore, nowNanos));
            case CompactionRule.KeepRevisions keep -> Optional.of(new KeepRevisions(keep.count()));
            case CompactionRule.Off _ -> Optional.empty();
        };
    }

    /**
     * Checks whether a compaction is due. Called every few milliseconds.
     *
     * @param revision the store's newest revision
     * @param leads whether this member is the leader. Only the leader compacts; the others track revisions in case they
     *     lead next
     * @return the revision to compact to, or empty if no compaction is due
     */
    OptionalLong due(long nowNanos, long revision, boolean leads);

    /**
     * Records a successful compaction to this revision. Without this call, {@link #due} asks again at its next check.
     */
    void done(long nowNanos, long revision);

    /**
     * Keeps the history of a period, for example the last 3 hours. It compacts every hour, or once per period if that is
     * shorter, and samples the revision ten times in each such interval.
     */
    final class Periodic implements RetentionPolicy {
        private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
        private static final int SAMPLES_PER_INTERVAL = 10;

        private final long intervalNanos;
        private final long sampleNanos;
        private final RevisionAges ages;
        /** The first check is delayed, so that a restarted member has time to recover its newest revisions. */
        private final RampUpSchedule checks = new RampUpSchedule();

        private long doneNanos;
        private long doneTo;

        Periodic(Duration period, RetentionAgeStore ageStore, long nowNanos) {
            intervalNanos = Math.min(period.toNanos(), HOUR_NANOS);
            sampleNanos = Math.max(1, intervalNanos / SAMPLES_PER_INTERVAL);
            ages = new RevisionAges(period.toNanos(), sampleNanos, ageStore, nowNanos);
            doneNanos = nowNanos - intervalNanos;
        }

        @Override
        public OptionalLong due(long nowNanos, long revision, boolean leads) {
            ages.observe(nowNanos, revision);
            if (!checks.isDue(nowNanos, Math.min(sampleNanos, RampUpSchedule.FIRST_NANOS))) {
                return OptionalLong.empty();
            }
            ages.forgetAfter(revision);
            long target = ages.expired(nowNanos);
            boolean waited = nowNanos - doneNanos >= intervalNanos;
            return leads && waited && target > 0 && target != doneTo ? OptionalLong.of(target) : OptionalLong.empty();
        }

        @Override
        public void done(long nowNanos, long revision) {
            doneNanos = nowNanos;
            doneTo = revision;
        }
    }

    /** Keeps a fixed number of revisions, and compacts older ones every five minutes. */
    final class KeepRevisions implements RetentionPolicy {
        private static final long CHECK_NANOS = TimeUnit.MINUTES.toNanos(5);

        private final long kept;
        private boolean started;
        private long checkedNanos;
        private long doneTo;

        KeepRevisions(long kept) {
            this.kept = kept;
        }

        @Override
        public OptionalLong due(long nowNanos, long revision, boolean leads) {
            if (!started) {
                started = true;
                checkedNanos = nowNanos;
            }
            if (nowNanos - checkedNanos < CHECK_NANOS) {
                return OptionalLong.empty();
            }
            checkedNanos = nowNanos;
            long target = revision - kept;
            return leads && target > 0 && target != doneTo ? OptionalLong.of(target) : OptionalLong.empty();
        }

        @Override
        public void done(long nowNanos, long revision) {
            doneTo = revision;
        }
    }
}
