package io.lockstep.node.serve.read;

/**
 * Detects that the machine was suspended. The monotonic clock stops during a suspension, so timestamps that were taken
 * before it are invalid afterwards.
 *
 * <p>The system uptime keeps advancing during a suspension, so it reveals one by getting ahead of the monotonic clock.
 * However, reading the uptime requires a file access. Each check therefore first compares the monotonic clock with the
 * wall clock, which also advances during a suspension. The uptime is read only if the wall clock has jumped.
 *
 * <p>That shortcut would miss a suspension if somebody turned the wall clock back by exactly the suspended time. To
 * cover this case, {@link #examine} always reads the uptime, and is called periodically.
 */
final class SystemSuspendDetector {
    /** Time synchronisation moves the wall clock by less than this between two examinations. */
    private static final long WALL_TOLERANCE_MILLIS = 20;
    /** The uptime comes in steps of 10 ms, and reading it takes up to {@link #READ_NANOS}. */
    private static final long UPTIME_TOLERANCE_MILLIS = 30;

    private static final long READ_NANOS = 5_000_000;
    private static final int TRIES = 5;

    private final ClockSource clocks;

    /** Times from different epochs can't be compared. Incremented under the lock, read by any thread. */
    private volatile long epoch;

    /** The wall clock minus the monotonic clock. Written under the lock, read by any thread. */
    private volatile long wallOffsetMillis;

    /** The uptime minus the monotonic clock. Guarded by this. */
    private long uptimeOffsetMillis;

    SystemSuspendDetector(ClockSource clocks) {
        this.clocks = clocks;
        this.wallOffsetMillis = wallOffset();
        this.uptimeOffsetMillis = uptimeOffset();
    }

    /** Returns the current epoch, which changes when the machine has slept. Cheap; any thread may call. */
    long epoch() {
        if (Math.abs(wallOffset() - wallOffsetMillis) > WALL_TOLERANCE_MILLIS) {
            examine();
        }
        return epoch;
    }

    /** Starts a new epoch, which invalidates all earlier timestamps. */
    synchronized void invalidate() {
        epoch++;
    }

    synchronized void examine() {
        long wall = wallOffset();
        long uptime = uptimeOffset();
        boolean isUptimeKnown = uptime != ClockSource.UNKNOWN && uptimeOffsetMillis != ClockSource.UNKNOWN;
        // Without the uptime, an adjustment of the wall clock looks the same as sleep.
        boolean slept = isUptimeKnown
                ? Math.abs(uptime - uptimeOffsetMillis) > UPTIME_TOLERANCE_MILLIS
                : Math.abs(wall - wallOffsetMillis) > WALL_TOLERANCE_MILLIS;
        if (slept) {
            epoch++;
            uptimeOffsetMillis = uptime;
        }
        wallOffsetMillis = wall;
    }

    private long wallOffset() {
        return clocks.wallMillis() - clocks.nanoTime() / 1_000_000;
    }

    private long uptimeOffset() {
        for (int tries = 0; tries < TRIES; tries++) {
            long before = clocks.nanoTime();
            long uptime = clocks.uptimeMillis();
            if (uptime == ClockSource.UNKNOWN) {
                return ClockSource.UNKNOWN;
            }
            if (clocks.nanoTime() - before < READ_NANOS) {
                return uptime - before / 1_000_000;
            }
        }
        return ClockSource.UNKNOWN;
    }
}
