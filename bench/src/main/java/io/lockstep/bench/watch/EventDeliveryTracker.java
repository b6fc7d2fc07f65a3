package io.lockstep.bench.watch;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Counts, for each put, the watchers that have received its event, and records the latencies. Thread-safe. */
final class EventDeliveryTracker {
    private static final long MAX_LATENCY_MICROS = TimeUnit.MINUTES.toMicros(10);

    private final WatchSpec spec;
    /** For each put, the number of watchers that have not received its event yet. */
    private final AtomicIntegerArray pending;
    /** The scheduled time of each put. The pacer writes it before sending; the event loops read it for each event. */
    private final long[] intendedNanos;

    private final AtomicLong arrived = new AtomicLong();
    private final AtomicLong astray = new AtomicLong();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final Histogram latencies = new ConcurrentHistogram(MAX_LATENCY_MICROS, 3);

    EventDeliveryTracker(WatchSpec spec) {
        this.spec = spec;
        this.pending = new AtomicIntegerArray(spec.puts());
        this.intendedNanos = new long[spec.puts()];
        for (int put = 0; put < spec.puts(); put++) {
            pending.set(put, spec.watchersOf(put % spec.keys()));
        }
    }

    void begins(int put, long intended) {
        intendedNanos[put] = intended;
    }

    void acknowledged() {
        acknowledged.incrementAndGet();
    }

    /** Records a failed put. Its outcome is unknown, so its events are allowed but not required. */
    void failed(int put) {
        failed.incrementAndGet();
        pending.set(put, Integer.MIN_VALUE / 2);
    }

    /** @param inOrder whether the event is newer than all that this watcher has received before */
    void received(int put, boolean inOrder) {
        if (!inOrder || put < 0 || put >= spec.puts()) {
            astray.incrementAndGet();
            return;
        }
        long micros = (System.nanoTime() - intendedNanos[put]) / 1_000;
        arrived.incrementAndGet();
        pending.decrementAndGet(put);
        if (put >= spec.warmupPuts()) {
            latencies.recordValue(Math.max(0, Math.min(micros, MAX_LATENCY_MICROS)));
        }
    }

    int finished() {
        return acknowledged.get() + failed.get();
    }

    long missing() {
        long missing = 0;
        for (int put = 0; put < spec.puts(); put++) {
            missing += Math.max(0, pending.get(put));
        }
        return missing;
    }

    WatchResult result() {
        return new WatchResult(
                acknowledged.get(),
                failed.get(),
                arrived.get(),
                missing(),
                astray.get(),
                latencies.getValueAtPercentile(50) / 1_000.0,
                latencies.getValueAtPercentile(99) / 1_000.0,
                latencies.getMaxValue() / 1_000.0);
    }
}
