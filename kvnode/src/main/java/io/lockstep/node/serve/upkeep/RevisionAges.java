package io.lockstep.node.serve.upkeep;

import com.google.common.primitives.Longs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Records the store's revision at intervals, in order to find the newest revision that is at least one retention period
 * old. The samples are saved, so they survive a restart. Only one thread calls this class, and it passes in the current
 * time.
 */
final class RevisionAges {
    /** Bounds the samples of a period. */
    private static final int MAX_SAMPLES = 10_000;

    /** Bounds how often the samples are saved. A restart loses the time since the last save. */
    private static final int MAX_NOTES_PER_PERIOD = 100;

    private static final long MIN_NOTE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The store had reached this revision at that time. */
    private record Sample(long revision, long nanos) {}

    private final long periodNanos;
    private final long spacingNanos;
    private final RetentionAgeStore ageStore;
    private final RampUpSchedule noting = new RampUpSchedule();
    /** Oldest first, with rising revisions. Only the first may be a period old. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    RevisionAges(long periodNanos, long spacingNanos, RetentionAgeStore ageStore, long nowNanos) {
        this.periodNanos = periodNanos;
        this.spacingNanos = Math.max(spacingNanos, periodNanos / MAX_SAMPLES);
        this.ageStore = ageStore;
        long[] noted = ageStore.read();
        for (int at = 0; at + 1 < noted.length; at += 2) {
            samples.addLast(new Sample(noted[at], nowNanos - noted[at + 1]));
        }
    }

    /** Takes a sample and saves the samples, if either is due. */
    void observe(long nowNanos, long revision) {
        Sample last = samples.peekLast();
        if (last == null || (revision > last.revision() && nowNanos - last.nanos() >= spacingNanos)) {
            samples.addLast(new Sample(revision, nowNanos));
        }
        if (noting.isDue(nowNanos, Longs.max(MIN_NOTE_NANOS, spacingNanos, periodNanos / MAX_NOTES_PER_PERIOD))) {
            // Ages stop at the period, so that the file of an idle store stops changing.
            ageStore.write(samples.stream()
                    .flatMapToLong(
                            each -> LongStream.of(each.revision(), Math.min(periodNanos, nowNanos - each.nanos())))
                    .toArray());
        }
    }

    /**
     * Drops the revisions that the store does not have. If it was rolled back, other changes will reuse their numbers.
     */
    void forgetAfter(long revision) {
        while (!samples.isEmpty() && samples.getLast().revision() > revision) {
            samples.removeLast();
        }
    }

    /** Returns the newest revision that is known to be a period old, or 0. */
    long expired(long nowNanos) {
        Sample newest = null;
        while (!samples.isEmpty() && nowNanos - samples.getFirst().nanos() >= periodNanos) {
            newest = samples.removeFirst();
        }
        if (newest == null) {
            return 0;
        }
        samples.addFirst(newest);
        return newest.revision();
    }
}
