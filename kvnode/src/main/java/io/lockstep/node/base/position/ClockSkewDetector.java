package io.lockstep.node.base.position;

import static io.lockstep.node.base.position.TimeToLogPosition.USUAL_DIFFERENCE_MILLIS;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member's clock is wrong, so that an operator is warned before the stamps are needed.
 *
 * <p>The best evidence is the other members' clocks. This clock is compared with the median of all. So with three
 * members only the wrong one warns, and with two members both do. If that shows no skew, there are two more signs: a
 * stamp in this member's future, and a clock jump while this member reaches no other. The next write erases those two
 * signs, so they are remembered for a while. An old stamp proves nothing, because the store may be idle.
 */
public final class ClockSkewDetector {
    static final long KEPT_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * One comparison.
     *
     * @param nanos the monotonic time at which the wall clock was read
     * @param stampMillis the newest stamp, read before the wall clock; 0 if there is none
     * @param aheadOfOthers for each member that has answered, by how many milliseconds this clock is ahead of its clock
     */
    public record Reading(long nanos, long wallMillis, long stampMillis, List<Long> aheadOfOthers) {}

    /** @param warning a text to follow the member's name; empty if the clock seems right */
    public record Finding(long aheadMillis, String warning) {
        public static final Finding NONE = new Finding(0, "");
    }

    private @Nullable Reading previous;
    private Finding kept = Finding.NONE;
    private long keptNanos;

    /**
     * Returns the smallest offset that a response proves. The other clock was read between this member's two readings.
     */
    public static long ahead(long sentMillis, long otherMillis, long receivedMillis) {
        return Math.max(sentMillis - otherMillis, Math.min(0, receivedMillis - otherMillis));
    }

    public Finding evaluate(Reading now) {
        Finding sign = now.aheadOfOthers().stream().anyMatch(ClockSkewDetector::isFar) ? Finding.NONE : sign(now);
        previous = now;
        if (!sign.warning().isEmpty() || now.nanos() - keptNanos >= KEPT_NANOS) {
            kept = sign;
            keptNanos = now.nanos();
        }
        long ahead = aheadOfMedian(now.aheadOfOthers());
        if (isFar(ahead)) {
            return new Finding(
                    ahead,
                    "has a clock that is " + span(ahead) + (ahead > 0 ? " ahead of" : " behind")
                            + " the other members': synchronise the clocks, or times will not find the right changes");
        }
        return kept.warning().isEmpty() ? new Finding(ahead, "") : kept;
    }

    private Finding sign(Reading now) {
        long jump = previous == null || !now.aheadOfOthers().isEmpty()
                ? 0
                : now.wallMillis() - previous.wallMillis() - (now.nanos() - previous.nanos()) / 1_000_000;
        if (isFar(jump)) {
            return new Finding(
                    jump,
                    "has seen its clock jump " + (jump > 0 ? "ahead" : "back") + " by " + span(jump)
                            + ": check that it is right now");
        }
        long behind = now.stampMillis() - now.wallMillis();
        return behind > USUAL_DIFFERENCE_MILLIS
                ? new Finding(
                        -behind,
                        "has seen a change whose time was " + span(behind)
                                + " in the future: check its clock, and that of the leader which made the change")
                : Finding.NONE;
    }

    /** Returns how far this clock is ahead of the median of all. Of two medians, the farther one counts. */
    public static long aheadOfMedian(List<Long> others) {
        List<Long> all = Stream.concat(Stream.of(0L), others.stream()).sorted().toList();
        long lower = all.get((all.size() - 1) / 2);
        long upper = all.get(all.size() / 2);
        return Math.abs(lower) > Math.abs(upper) ? lower : upper;
    }

    private static boolean isFar(long millis) {
        return Math.abs(millis) > USUAL_DIFFERENCE_MILLIS;
    }

    private static String span(long millis) {
        double seconds = Math.abs(millis) / 1000.0;
        if (seconds >= 2 * 86_400) {
            return Math.round(seconds / 86_400) + " days";
        }
        if (seconds >= 2 * 3_600) {
            return Math.round(seconds / 3_600) + " hours";
        }
        return seconds >= 120 ? Math.round(seconds / 60) + " minutes" : Math.round(seconds) + " s";
    }
}
