package io.lockstep.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Offers more calls than the servers can serve. Calls start at a fixed rate, and their outcomes are counted in the
 * second in which they end. To bound this process's memory, a call beyond a limit of calls in flight is not sent, and
 * counts as given up.
 */
public final class Flood {
    private static final int MAX_OUTSTANDING = 60_000;
    private static final long STEP_NANOS = 1_000_000;
    private static final long DRAIN_SECONDS = 30;

    private final Connections connections;
    private final OperationSource source;
    private final int ratePerSecond;
    private final AtomicInteger outstanding = new AtomicInteger();
    private final List<Second> seconds = new ArrayList<>();

    /** What happened in one second. */
    public static final class Second {
        final LongAdder offered = new LongAdder();
        final LongAdder answered = new LongAdder();
        final LongAdder refused = new LongAdder();
        final LongAdder late = new LongAdder();
        final LongAdder givenUp = new LongAdder();

        /** Returns the number of calls that were scheduled. */
        public long offered() {
            return offered.sum();
        }

        public long answered() {
            return answered.sum();
        }

        /** Returns the number of calls that the server refused with "too many requests". */
        public long refused() {
            return refused.sum();
        }

        /** Returns the number of calls that timed out or failed in another way. */
        public long late() {
            return late.sum();
        }

        /**
         * Returns the number of calls that were not sent, because too many were in flight or this process fell behind.
         */
        public long givenUp() {
            return givenUp.sum();
        }
    }

    /** @param spec the kind of calls, their rate and the duration */
    public Flood(Connections connections, LoadSpec spec) {
        this.connections = connections;
        this.source = OperationSource.of(spec, 1).get(0);
        this.ratePerSecond = spec.ratePerSecond();
        for (int i = 0; i <= spec.seconds(); i++) {
            seconds.add(new Second());
        }
    }

    /** Sends calls for the duration of the load. Does not wait for the last responses. */
    public List<Second> run() {
        long beginNanos = System.nanoTime();
        long lengthNanos = TimeUnit.SECONDS.toNanos(seconds.size() - 1);
        long begun = 0;
        for (long at = 0; at < lengthNanos; at = System.nanoTime() - beginNanos) {
            long due = (long) (at / 1e9 * ratePerSecond);
            Second now = second(at);
            for (; begun < due && System.nanoTime() - beginNanos < at + 100 * STEP_NANOS; begun++) {
                begin(now, beginNanos);
            }
            if (begun < due) {
                // This process has fallen behind. The calls that it skips still count as offered.
                now.offered.add(due - begun);
                now.givenUp.add(due - begun);
                begun = due;
            }
            LockSupport.parkNanos(STEP_NANOS);
        }
        return List.copyOf(seconds.subList(0, seconds.size() - 1));
    }

    private void begin(Second now, long beginNanos) {
        now.offered.increment();
        if (outstanding.incrementAndGet() > MAX_OUTSTANDING) {
            outstanding.decrementAndGet();
            now.givenUp.increment();
            return;
        }
        connections.start(source.next(), (response, status) -> {
            outstanding.decrementAndGet();
            Second end = second(System.nanoTime() - beginNanos);
            if (status.isOk()) {
                end.answered.increment();
            } else if (String.valueOf(status.getDescription()).contains("too many requests")) {
                end.refused.increment();
            } else {
                end.late.increment();
            }
        });
    }

    private Second second(long sinceNanos) {
        return seconds.get((int) Math.min(TimeUnit.NANOSECONDS.toSeconds(sinceNanos), seconds.size() - 1));
    }

    /** Waits until the calls in flight have ended, which their deadlines ensure. */
    public void drain() {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        while (outstanding.get() > 0 && System.nanoTime() < endNanos) {
            LockSupport.parkNanos(STEP_NANOS);
        }
    }
}
