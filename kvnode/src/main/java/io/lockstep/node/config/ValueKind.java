package io.lockstep.node.config;

import io.lockstep.proto.time.GoDuration;
import java.math.BigDecimal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How the value of a setting is written, and which values are allowed.
 *
 * @param label the placeholder for the value in {@code --help}
 * @param allowed the allowed values in words, as in "10 to 10000 milliseconds"; empty if the label is enough
 */
record ValueKind<T>(
        String label,
        String allowed,
        BiFunction<String, String, T> reader,
        Predicate<T> range,
        Function<T, String> writer) {
    /** The words for true that Go's {@code strconv.ParseBool}, and therefore etcd, accepts. */
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private static final String SWITCH = "true|false";

    /** YAML templates, such as Helm's, write large numbers like 8.589934592e+09. */
    private static final Pattern WITH_EXPONENT = Pattern.compile("-?\\d{1,19}(\\.\\d{1,19})?[eE]\\+?\\d{1,2}");

    /** Returns a kind without a range, for a {@code reader} that does all the checking. */
    static <T> ValueKind<T> of(String label, BiFunction<String, String, T> reader) {
        return new ValueKind<>(label, "", reader, value -> true, String::valueOf);
    }

    static ValueKind<String> text(String label) {
        return of(label, (setting, text) -> text);
    }

    static ValueKind<Path> file(String label) {
        return of(label, (setting, text) -> {
            try {
                return Path.of(text);
            } catch (InvalidPathException e) {
                throw ConfigException.of(setting, text, "is not a path: " + e.getReason());
            }
        });
    }

    static ValueKind<List<HostPort>> urls() {
        return of("URL[,URL]", HostPort::parseForClients);
    }

    /** Returns the kind for a comma-separated list of words. */
    static ValueKind<List<String>> list(String label) {
        return of(label + "[," + label + "]", (setting, text) -> {
            // Refuse a value of only commas, which unset variables in a template produce. It would yield an empty list,
            // which allows everybody.
            if (!text.isBlank() && parts(text).isEmpty()) {
                throw ConfigException.of(
                        setting, text, "has only commas: give at least one value, or leave the setting out");
            }
            return parts(text).stream().map(String::strip).toList();
        });
    }

    /** Splits a list at its commas. Blank parts are dropped, because templates leave a trailing comma. */
    static List<String> parts(String list) {
        return Stream.of(list.split(",", -1)).filter(part -> !part.isBlank()).toList();
    }

    /** Returns the kind for a whole number within inclusive bounds. {@code allowed} words the range for the help. */
    static ValueKind<Long> number(String unit, long from, long to, String allowed) {
        return new ValueKind<>(
                unit.toUpperCase(Locale.ROOT),
                allowed,
                ValueKind::whole,
                value -> value >= from && value <= to,
                String::valueOf);
    }

    /** @param unit such as "bytes" */
    static ValueKind<Long> number(String unit, long from, long to) {
        return number(unit, from, to, from + " to " + to + " " + unit);
    }

    static long whole(String setting, String text) {
        String number = text.strip().replaceAll("(?<=\\d)_(?=\\d)", "");
        try {
            if (WITH_EXPONENT.matcher(number).matches()) {
                return new BigDecimal(number).longValueExact();
            }
            return number.startsWith("0x") ? Long.decode(number) : Long.parseLong(number);
        } catch (NumberFormatException | ArithmeticException e) {
            throw ConfigException.of(setting, text, "is not a whole number");
        }
    }

    static ValueKind<Double> percent(int from, int to) {
        return new ValueKind<>(
                "PERCENT",
                from + " to " + to + " percent",
                ValueKind::percentage,
                value -> value >= from && value <= to,
                String::valueOf);
    }

    private static double percentage(String setting, String text) {
        try {
            return Double.parseDouble(text.strip().replaceFirst("%$", ""));
        } catch (NumberFormatException e) {
            throw ConfigException.of(setting, text, "is not a percentage such as 1 or 0.5%");
        }
    }

    static ValueKind<Duration> time(String from, String to) {
        Duration least = duration("", from);
        Duration most = duration("", to);
        return new ValueKind<>(
                "TIME",
                from + " to " + to,
                ValueKind::duration,
                value -> value.compareTo(least) >= 0 && value.compareTo(most) <= 0,
                value -> value.toMillis() + "ms");
    }

    static ValueKind<Duration> time() {
        return of("TIME", ValueKind::duration);
    }

    /** Parses a duration in Go's format, such as 1h30m, 10s or 250ms, or one with days, such as 14d. */
    static Duration duration(String setting, String given) {
        return GoDuration.parseWithDays(given)
                .filter(time -> time.compareTo(GoDuration.LONGEST) < 0)
                .map(time -> time.plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS)) // rounds to milliseconds
                .orElseThrow(() -> ConfigException.of(setting, given, "is not a time such as 30m or 1h30m"));
    }

    static ValueKind<String> oneOf(String... words) {
        return of(String.join("|", words), (setting, text) -> {
            String word = text.strip();
            if (!List.of(words).contains(word)) {
                throw ConfigException.of(setting, text, "is none of " + String.join(", ", words));
            }
            return word;
        });
    }

    static ValueKind<Boolean> yesOrNo() {
        return of(SWITCH, ValueKind::parseBoolean);
    }

    static boolean parseBoolean(String setting, String text) {
        String word = text.strip();
        if (!TRUE.contains(word) && !FALSE.contains(word)) {
            throw ConfigException.of(setting, text, "is neither \"true\" nor \"false\"");
        }
        return TRUE.contains(word);
    }

    /** Whether a flag of this kind needs no value. */
    boolean isSwitch() {
        return label.equals(SWITCH);
    }

    T read(String setting, String text) {
        return reader.apply(setting, text);
    }

    boolean isAllowed(T value) {
        return range.test(value);
    }

    String write(T value) {
        return writer.apply(value);
    }
}
