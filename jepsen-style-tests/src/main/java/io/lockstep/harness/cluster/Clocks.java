package io.lockstep.harness.cluster;

import io.lockstep.harness.process.Pause;
import io.lockstep.harness.process.Preload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Clocks of members that differ from the machine's ({@code clock.c}): the monotonic one runs at another rate, the one on the
 * wall shows another time.
 */
public final class Clocks {
    /** How much faster than the machine's, so that zero is a clock without a fault. */
    private static final int DRIFT = 0;
    /** When the member was last asked for the time: by the real clock, and by its own. */
    private static final int REAL = 8;

    private static final int SHOWN = 16;
    private static final int WALL_AHEAD = 24;
    private static final int WALL_ASKED = 32;
    private static final long MEASURE_MILLIS = 400;
    private static final double TOLERANCE = 0.03;

    private final Preload library;

    Clocks(Path folder) throws IOException {
        this.library = new Preload("clock", folder);
    }

    Preload library() {
        return library;
    }

    /** Lets a monotonic clock show so many seconds in one. Returns what shows that it does not, or an empty text. */
    public String run(String member, double rate) {
        ByteBuffer control = library.control(member);
        control.putDouble(DRIFT, rate - 1);
        Pause.millis(MEASURE_MILLIS / 4); // until it was asked for the time
        long real = control.getLong(REAL);
        long shown = control.getLong(SHOWN);
        Pause.millis(MEASURE_MILLIS);
        double seen = (double) (control.getLong(SHOWN) - shown) / (control.getLong(REAL) - real);
        return Math.abs(seen - rate) <= TOLERANCE * rate
                ? ""
                : String.format("the clock of %s runs at %.3f instead of %.3f", member, seen, rate);
    }

    /** Sets a wall clock ahead, or back. Returns an empty text once the member has looked at it. */
    public String setWall(String member, Duration ahead) {
        ByteBuffer control = library.control(member);
        control.putLong(WALL_AHEAD, ahead.toNanos());
        long asked = control.getLong(WALL_ASKED);
        for (long waited = 0; waited < MEASURE_MILLIS * 5; waited += 10) {
            if (control.getLong(WALL_ASKED) > asked) {
                return "";
            }
            Pause.millis(10);
        }
        return member + " never looks at the clock on the wall";
    }
}
