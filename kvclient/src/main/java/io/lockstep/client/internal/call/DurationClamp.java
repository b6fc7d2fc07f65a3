package io.lockstep.client.internal.call;

import java.time.Duration;

/**
 * Makes the user's timeouts and TTLs safe to calculate with. {@link Duration#toNanos} throws above 292 years, and users
 * write {@code Duration.ofSeconds(Long.MAX_VALUE)} to mean "no limit".
 */
public final class DurationClamp {
    /**
     * Stands for "no limit": 73 years. Sums of a few such values still fit into a long of nanoseconds, and servers
     * accept it as a TTL.
     */
    public static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE / 4);

    private DurationClamp() {}

    /** Clamps the duration to the range from zero to {@link #FOREVER}. */
    public static Duration bounded(Duration time) {
        if (time.isNegative()) {
            return Duration.ZERO;
        }
        return time.compareTo(FOREVER) > 0 ? FOREVER : time;
    }

    /** Returns the seconds of the {@linkplain #bounded bounded} duration, rounded up so that no lease ends early. */
    public static long ttlSeconds(Duration time) {
        return bounded(time).plusSeconds(1).minusNanos(1).toSeconds();
    }

    /** Returns the nanoseconds of the {@linkplain #bounded bounded} duration. */
    public static long nanos(Duration time) {
        return bounded(time).toNanos();
    }
}
