package io.lockstep.cli.usage;

import io.lockstep.proto.time.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an option that is a positive duration, such as {@code 5s}, {@code 500ms} or {@code 1m30s}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** Leaves enough headroom to add several timeouts to {@code System.nanoTime()}. */
    private static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE / 4);

    /** Also accepts zero. */
    public static final class OrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parse(text);
        }
    }

    @Override
    public Duration convert(String text) {
        Duration duration = parse(text);
        if (duration.isZero()) {
            throw new TypeConversionException("must be above 0: write 5s, 500ms or 1m30s");
        }
        return duration;
    }

    /** Go's durations have no days, but people write them. A day has 24 hours. */
    static Optional<Duration> withDays(String argument) {
        String text = Bytes.text(argument).strip();
        Matcher days = Pattern.compile("(\\d{1,12}(?:\\.\\d{1,12})?)d").matcher(text);
        if (!days.lookingAt()) {
            return GoDuration.parse(text);
        }
        BigDecimal hours = new BigDecimal(days.group(1)).multiply(BigDecimal.valueOf(24));
        return GoDuration.parse(hours.toPlainString() + "h" + text.substring(days.end()));
    }

    private static Duration parse(String argument) {
        Duration duration = withDays(argument).orElse(null);
        if (duration == null) {
            throw new TypeConversionException("is not a duration: write 5s, 500ms, 1m30s or 7d");
        }
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("is longer than 70 years");
        }
        return duration;
    }
}
