package io.lockstep.proto.time;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations as Go writes them, such as {@code 500ms}, {@code 1m30s} or {@code 1.5h}. Settings, options and
 * request headers all use this grammar. Only {@code 0} needs no unit, and negative durations are not accepted.
 */
public final class GoDuration {
    /** The longest duration whose nanoseconds fit into a {@code long}: about 292 years. */
    public static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE);

    private static final BigDecimal MAX_NANOS = BigDecimal.valueOf(Long.MAX_VALUE);
    /** Go accepts both the micro sign and the Greek letter mu. */
    private static final Pattern PART =
            Pattern.compile("(\\d{1,30}(?:\\.\\d{0,30})?|\\.\\d{1,30})(h|ms|m|s|[u\u00b5\u03bc]s|ns)");

    private GoDuration() {}

    /** Returns empty if the text is not a duration. A duration above {@link #LONGEST} is returned as that. */
    public static Optional<Duration> parse(String text) {
        String signed = text.strip();
        String parts = signed.startsWith("+") ? signed.substring(1) : signed;
        if (parts.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        Matcher part = PART.matcher(parts);
        BigDecimal nanos = BigDecimal.ZERO;
        do {
            if (!part.lookingAt()) {
                return Optional.empty();
            }
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitNanos(part.group(2)))));
            part.region(part.end(), parts.length());
        } while (part.regionStart() < parts.length());
        return Optional.of(Duration.ofNanos(nanos.min(MAX_NANOS).longValue()));
    }

    /** Like {@link #parse}, but the text may begin with days of 24 hours. Go has none, but people write them. */
    public static Optional<Duration> parseWithDays(String given) {
        String text = given.strip();
        Matcher days = Pattern.compile("\\+?(\\d{1,12}(?:\\.\\d{1,12})?)d").matcher(text);
        if (!days.lookingAt()) {
            return parse(text);
        }
        BigDecimal hours = new BigDecimal(days.group(1)).multiply(BigDecimal.valueOf(24));
        return parse(hours.toPlainString() + "h" + text.substring(days.end()));
    }

    private static long unitNanos(String unit) {
        return switch (unit) {
            case "h" -> 3_600_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "s" -> 1_000_000_000L;
            case "ms" -> 1_000_000L;
            case "ns" -> 1L;
            default -> 1_000L;
        };
    }
}
