package io.lockstep.node.upkeep;

import io.lockstep.node.config.CompactionRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when history is compacted automatically, and up to which revision, by one of etcd's two rules.
 * {@link AutoCompaction} polls it and proposes the command; {@link CompactionRule} is the setting. It has no clock or
 * I/O, and one thread calls it.
 */
sealed interface Retention {
    /** Returns the retention for this setting, or empty if history is compacted only when a client asks. */
    static Optional<Retention> of(CompactionRule setting) {
        if (setting instanceof CompactionRule.Periodic periodic) {
            return Optional.of(new Periodic(periodic.retention()));
        }
        if (setting instanceof CompactionRule.KeepRevisions keep) {
            return Optional.of(new KeepRevisions(keep.count()));
        }
        if (setting instanceof CompactionRule.Off) {
            return Optional.empty();
        }
        throw new IllegalArgumentException("no retention is implemented for " + setting);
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
     * Keeps the history of a period, for example the last 3 hours. The first compaction comes after a whole period.
     * Later ones come every hour, or once per period if that is shorter. The revision is sampled ten times in each such
     * interval. History is compacted up to the oldest sample, which is at least one period old.
     */
    final class Periodic implements Retention {
        private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
        private static final int SAMPLES_PER_INTERVAL = 10;

        private final long intervalNanos;
        private final long sampleNanos;
        private final int maxSamples;
        /** The sampled revisions, oldest first. */
        private final Deque<Long> samples = new ArrayDeque<>();

        private long waitNanos;
        private long sampledNanos;
        private long doneNanos;
        private long doneTo;

        Periodic(Duration period) {
            long periodNanos = period.toNanos();
            intervalNanos = Math.min(periodNanos, HOUR_NANOS);
            sampleNanos = Math.max(1, intervalNanos / SAMPLES_PER_INTERVAL);
            maxSamples = (int) (periodNanos / sampleNanos) + 1;
            waitNanos = periodNanos;
        }

        @Override
        public OptionalLong due(long nowNanos, long revision, boolean leads) {
            if (samples.isEmpty()) {
                doneNanos = nowNanos;
            } else if (nowNanos - sampledNanos < sampleNanos) {
                return OptionalLong.empty();
            }
            boolean waited = !samples.isEmpty() && nowNanos - doneNanos >= waitNanos;
            long oldest = samples.isEmpty() ? 0 : samples.peekFirst();
            sampledNanos = nowNanos;
            samples.addLast(revision);
            if (samples.size() > maxSamples) {
                samples.removeFirst();
            }
            return leads && waited && oldest != doneTo ? OptionalLong.of(oldest) : OptionalLong.empty();
        }

        @Override
        public void done(long nowNanos, long revision) {
            waitNanos = intervalNanos;
            doneNanos = nowNanos;
            doneTo = revision;
        }
    }

    /** Keeps a fixed number of revisions, and compacts older ones every five minutes. */
    final class KeepRevisions implements Retention {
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
