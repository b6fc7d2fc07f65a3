package io.lockstep.cli.usage;

import io.lockstep.proto.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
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

    static Optional<Duration> withDays(String argument) {
        return GoDuration.parseWithDays(RawArgumentBytes.text(argument));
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
