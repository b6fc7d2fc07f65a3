package io.lockstep.harness.cluster;

import io.lockstep.harness.process.PreloadLibrary;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Changes the clocks that a member sees, through the library {@code clock.c}. The monotonic clock can run at another
 * rate, and the wall clock can show another time.
 */
public final class ClockFaultInjector {
    /** The offset of the drift in the shared memory. The drift is the rate minus 1, so that zero means no fault. */
    private static final int DRIFT = 0;
    /** The offsets of the member's latest clock reading: the real time, and the time that the member saw. */
    private static final int REAL = 8;

    private static final int SHOWN = 16;
    private static final int WALL_AHEAD = 24;
    private static final int WALL_ASKED = 32;
    private static final long MEASURE_MILLIS = 400;
    private static final double TOLERANCE = 0.03;

    private final PreloadLibrary library;

    public ClockFaultInjector(Path folder) throws IOException {
        this.library = new PreloadLibrary("clock", folder);
    }

    public PreloadLibrary library() {
        return library;
    }

    /** Makes a member's monotonic clock run at this rate. Reports a problem if it does not. */
    public ProblemList setRate(String member, double rate) {
        ByteBuffer control = library.control(member);
        control.putDouble(DRIFT, rate - 1);
        Wait.millis(MEASURE_MILLIS / 4); // until the member has read its clock
        long real = control.getLong(REAL);
        long shown = control.getLong(SHOWN);
        Wait.millis(MEASURE_MILLIS);
        double seen = (double) (control.getLong(SHOWN) - shown) / (control.getLong(REAL) - real);
        return ProblemList.unless(
                Math.abs(seen - rate) <= TOLERANCE * rate,
                String.format("the clock of %s runs at %.3f instead of %.3f", member, seen, rate));
    }

    /** Shifts a member's wall clock. Reports a problem if the member does not read that clock. */
    public ProblemList setWall(String member, Duration ahead) {
        ByteBuffer control = library.control(member);
        control.putLong(WALL_AHEAD, ahead.toNanos());
        long asked = control.getLong(WALL_ASKED);
        for (long waited = 0; waited < MEASURE_MILLIS * 5; waited += 10) {
            if (control.getLong(WALL_ASKED) > asked) {
                return ProblemList.NONE;
            }
            Wait.millis(10);
        }
        return ProblemList.of(member + " never reads the wall clock");
    }
}
