package io.lockstep.cli.usage;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a lease's time to live: a number of seconds, or a duration such as {@code 10s} or {@code 5m}. */
public final class TtlSecondsConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        if (text.matches("[+-]?\\d{1,18}")) {
            return Long.parseLong(text);
        }
        if (text.matches("[+-]?\\d+")) {
            throw new TypeConversionException("is too large");
        }
        if (DurationConverter.withDays(text).filter(time -> !time.isZero()).isEmpty()) {
            throw new TypeConversionException("is not a duration above 0: write 10, 10s, 5m or 7d");
        }
        Duration duration = new DurationConverter().convert(text);
        if (duration.toNanosPart() != 0) {
            throw new TypeConversionException("is not a whole number of seconds: write 10, 10s or 5m");
        }
        return duration.toSeconds();
    }
}
