package io.lockstep.node.serve.read;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An upper bound on the age of this node's state, proven without synchronised clocks. The node notes its own time, then
 * a round asks for the commit index. Once that index is applied, the state holds everything that had been acknowledged
 * by the noted time.
 *
 * <p>A reader gets the proof first, then acquires the view, and then asks the proof for its age. So a pause at any
 * point only raises the bound. After a restart, and after the machine slept, nothing is proven until the next round.
 * Any thread may call.
 */
public class StalenessBound {
    /** Returned instead of an age when no bound is proven. */
    public static final long UNPROVEN = -1;

    private static final double MAX_DRIFT = 0.5;

    private final SystemSuspendDetector suspendDetector;
    private final ClockSource clocks;
    private final double maxClockDrift;

    /** Written by the thread that ends a round, read by every reader. */
    private volatile @Nullable Timestamp proven;

    /** @param maxClockDrift how much the rate of the monotonic clock may be off, as a fraction: 0.01 is 1 % */
    public StalenessBound(double maxClockDrift) {
        this(maxClockDrift, ClockSource.SYSTEM);
    }

    StalenessBound(double maxClockDrift, ClockSource clocks) {
        if (!(maxClockDrift >= 0 && maxClockDrift <= MAX_DRIFT)) {
            throw new IllegalArgumentException("maxClockDrift is " + maxClockDrift + ": it must be 0 to " + MAX_DRIFT);
        }
        this.maxClockDrift = maxClockDrift;
        this.clocks = clocks;
        this.suspendDetector = new SystemSuspendDetector(clocks);
    }

    /** A moment in the life of this process. It loses its meaning when the machine sleeps. */
    public final class Timestamp {
        private final long epoch = suspendDetector.epoch();
        private final long nanos = clocks.nanoTime();

        /**
         * The age of this timestamp, rounded up and allowing for clock drift; {@link #UNPROVEN} if the machine has
         * slept or the leading site has changed since.
         */
        public long ageMillis() {
            double nanosPassed = (clocks.nanoTime() - nanos) * (1 + maxClockDrift);
            long millis = (long) Math.ceil(nanosPassed / TimeUnit.MILLISECONDS.toNanos(1));
            return epoch == suspendDetector.epoch() ? millis : UNPROVEN;
        }

        private boolean isAfter(@Nullable Timestamp other) {
            return other == null || epoch > other.epoch || (epoch == other.epoch && nanos - other.nanos > 0);
        }
    }

    /** Returns the current time. Call this before asking a round's questions. */
    public Timestamp timestamp() {
        return new Timestamp();
    }

    /** Records that the published view includes every write that was acknowledged before the timestamp. */
    public void prove(Timestamp begun) {
        if (!begun.isAfter(proven)) {
            return;
        }
        synchronized (this) {
            if (begun.isAfter(proven)) {
                proven = begun;
            }
        }
    }

    /** Invalidates all timestamps when the leading site changes, because they say nothing about that site's writes. */
    void invalidate() {
        suspendDetector.invalidate();
    }

    /** The latest moment as of which the published view is proven to be complete; null if there is none. */
    public @Nullable Timestamp proven() {
        return proven;
    }

    /** The bound as it is now, in milliseconds, or {@link #UNPROVEN}. */
    public long ageMillis() {
        Timestamp newest = proven;
        return newest == null ? UNPROVEN : newest.ageMillis();
    }

    /** Checks the system uptime to see whether the machine has slept. Call this about once a second. */
    public void examine() {
        suspendDetector.examine();
    }
}
