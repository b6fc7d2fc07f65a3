package io.lockstep.node.serve.read;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Provides an upper bound on how stale this node's state is, without relying on synchronized clocks. The node records a
 * timestamp on its own clock, and then asks for the commit index in a read round. Once the node has applied that index,
 * its state contains every write that was acknowledged before the timestamp. The timestamp then serves as a
 * <em>proof</em>, and its age is the bound.
 *
 * <p>A reader must first get the proof, then acquire its view of the state, and only then ask the proof for its age. In
 * this order, a pause at any point can only increase the bound.
 *
 * <p>After a restart, or after the machine was suspended, no bound is known until the next round completes. Any thread
 * may call this class.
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

    /** A point in time on this process's monotonic clock. It becomes invalid when the machine is suspended. */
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
