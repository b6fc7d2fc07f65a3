package io.lockstep.cli.usage;

import io.lockstep.proto.time.GoDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a time as people type it. It never guesses, and rejects text that could mean two times. It has no I/O. */
public final class HumanTimeParser {
    public static final String EXAMPLES = "14:05, \"10 minutes ago\" or 2026-12-29T14:05:09Z";

    /** The cluster's clock may be a little ahead, and people paste the times that it has printed. */
    private static final Duration CLOCK_ERROR = Duration.ofSeconds(5);

    private static final Pattern CLOCK =
            Pattern.compile("(?i)(?:(?<day>today|yesterday|\\d{4}-\\d\\d-\\d\\d)(?:T|,? +(?:at +)?))?"
                    + "(?<hour>\\d{1,2})(?::(?<minute>\\d\\d)(?<second>:\\d\\d(?:[.,]\\d{1,9})?)?|(?= *[ap]m))"
                    + " *(?<half>[ap]m\\b)? *(?<zone>\\S*)");
    private static final Pattern UNIT = Pattern.compile("days?|h(?:ours?|rs?)|min(?:ute)?s?|sec(?:ond)?s?");

    /** A number and its unit. Commas and "and" may stand only between two of these. */
    private static final Pattern PART = Pattern.compile("([\\d.]+) *(\\p{L}+)(?:$|,? *(?:and +)?(?=[\\d.]))");

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("MMM d uuuu", Locale.US);

    private final String option;
    private final String text;
    private final ZonedDateTime now;

    HumanTimeParser(String option, String text, ZonedDateTime now) {
        this.option = option;
        this.text = text.strip();
        this.now = now;
    }

    /** @throws CommandFailed if the argument is no time, is ambiguous, or lies in the future */
    public static Instant of(String option, String argument) {
        return new HumanTimeParser(option, RawArgumentBytes.text(argument), ZonedDateTime.now()).past();
    }

    Instant past() {
        Instant time;
        try {
            time = parse().truncatedTo(ChronoUnit.MILLIS);
        } catch (DateTimeException e) {
            throw refused("is not a valid time: write it like " + EXAMPLES);
        }
        if (time.isAfter(now.toInstant().plus(CLOCK_ERROR))) {
            throw refused("is in the future, since it is " + now.toLocalTime().truncatedTo(ChronoUnit.SECONDS)
                    + " in the zone " + now.getZone()
                    + ": add the day or the zone, as in \"yesterday 14:05\" or \"14:05 +02:00\"");
        }
        return time;
    }

    private Instant parse() {
        Matcher clock = CLOCK.matcher(text);
        if (clock.matches()) {
            return of(clock);
        }
        if (text.matches("(?:\\p{Alpha}{3} +){2}\\d+ [\\d:]{8} \\S+ \\d{4}")) { // as "date" prints it
            String[] words = text.split(" +");
            LocalDate day = LocalDate.parse(words[1] + " " + words[2] + " " + words[5], DATE);
            return new HumanTimeParser(option, day + " " + words[3] + " " + words[4], now).parse();
        }
        if (text.equalsIgnoreCase("now")) {
            return now.toInstant();
        }
        if (text.matches("@\\d{1,11}")) {
            return Instant.ofEpochSecond(Long.parseLong(text.substring(1)));
        }
        if (text.matches("(?i)today|yesterday|\\d{4}-\\d\\d-\\d\\d")) {
            throw refused("is a whole day: add the time, as in \"" + text + " 14:05\"");
        }
        if (text.matches("\\d{1,2}[./]\\d{1,2}[./].*")) {
            throw refused("may have the day or the month first: write the date like 2026-12-29");
        }
        if (text.matches("0\\d[0-5]\\d")) {
            throw refused("may be a time or a revision: write " + text.substring(0, 2) + ":" + text.substring(2)
                    + ", or the revision without a leading zero");
        }
        if (text.matches(".*\\d,\\d.*")) {
            throw refused("has a comma in a number: write it like 1.5 hours, or 1500 seconds");
        }
        if (text.matches("@?\\d+")) {
            throw refused("is a number, not a time: write it like " + EXAMPLES + ", or @SECONDS since 1970");
        }
        return now.toInstant().minus(ago().orElseThrow(() -> refused("is not a time: write it like " + EXAMPLES)));
    }

    private Optional<Duration> ago() {
        String span = text.toLowerCase(Locale.ROOT).replaceFirst("^an? ", "1 ").replaceFirst("^-| *ago$", "");
        if (span.matches("\\d{1,4} *weeks?")) {
            return Optional.of(Duration.ofDays(7 * Long.parseLong(span.replaceAll("\\D", ""))));
        }
        StringBuilder parts = new StringBuilder();
        for (Matcher part = PART.matcher(span.strip()); part.regionStart() < part.regionEnd(); ) {
            if (!part.lookingAt()) {
                return Optional.empty();
            }
            String unit = part.group(2);
            parts.append(part.group(1)).append(UNIT.matcher(unit).matches() ? unit.substring(0, 1) : unit);
            part.region(part.end(), part.regionEnd());
        }
        return GoDuration.parseWithDays(parts.toString());
    }

    private Instant of(Matcher clock) {
        ZoneId zone = zone(clock.group("zone"));
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        String day = Objects.requireNonNullElse(clock.group("day"), "today").toLowerCase(Locale.ROOT);
        LocalDate date =
                day.equals("today") ? today : day.equals("yesterday") ? today.minusDays(1) : LocalDate.parse(day);
        LocalDateTime local = date.atTime(LocalTime.parse("00:"
                        + Objects.requireNonNullElse(clock.group("minute"), "00")
                        + Objects.requireNonNullElse(clock.group("second"), "").replace(',', '.'))
                .withHour(hour(clock)));
        if (clock.group("half") == null
                && clock.group("hour").matches("[1-9]")
                && local.plusHours(12).atZone(zone).isBefore(now)) {
            throw refused("may be in the morning or in the afternoon: write the hour as 0" + local.getHour() + " or "
                    + (local.getHour() + 12));
        }
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw refused(
                    offsets.isEmpty()
                            ? "did not exist in the zone " + zone + ", where the clocks were put forward"
                            : "occurred twice in the zone " + zone + ": write " + local + offsets.get(0) + " or "
                                    + local + offsets.get(1));
        }
        return local.toInstant(offsets.get(0));
    }

    private static int hour(Matcher clock) {
        int hour = Integer.parseInt(clock.group("hour"));
        String half = clock.group("half");
        return half == null
                ? hour
                : ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
    }

    private ZoneId zone(String name) {
        if (name.matches("(?i)z|utc|gmt")) {
            return ZoneOffset.UTC;
        }
        if (name.matches("[A-Za-z]{2,5}") && !name.equalsIgnoreCase("ago")) {
            throw refused("has the zone " + name
                    + ", and such names have several meanings: write +01:00, UTC or Europe/Berlin");
        }
        return name.isEmpty() ? now.getZone() : ZoneId.of(name);
    }

    private CommandFailed refused(String why) {
        return CommandFailed.usage(option + ": \"" + text + "\" " + why);
    }
}
