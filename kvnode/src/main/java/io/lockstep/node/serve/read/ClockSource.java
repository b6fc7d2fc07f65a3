package io.lockstep.node.serve.read;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The clocks that are needed to compute a {@code StalenessBound}. */
interface ClockSource {
    /** Marks a missing value. No real time or time difference equals it. */
    long UNKNOWN = Long.MIN_VALUE;

    /** The monotonic clock, which never goes back but stands still while the machine sleeps. */
    long nanoTime();

    /** The wall clock, which may jump in either direction at any time. */
    long wallMillis();

    /** Time since the machine was started, sleep included; {@link #UNKNOWN} where the system does not provide it. */
    long uptimeMillis();

    ClockSource SYSTEM = new ClockSource() {
        private final Path uptime = Path.of("/proc/uptime");

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long uptimeMillis() {
            try {
                String text = Files.readString(uptime);
                return Math.round(Double.parseDouble(text.substring(0, text.indexOf(' '))) * 1_000);
            } catch (IOException | RuntimeException e) {
                return UNKNOWN;
            }
        }
    };
}
