package io.lockstep.node.archive;

import com.google.common.base.Strings;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The name of an object: {@code CHAIN/RUN/NUMBER-TIME-REVISION-LINK.KIND}. The names alone say what can be restored, so
 * a listing is enough to know that, and no index can disagree with the objects.
 *
 * @param number counts the segments of a chain. A base has the number of the first segment that may go beyond it
 * @param millis the object completes the archive until this time
 * @param link for a segment, the id of the run that wrote the one before. For a piece of a base, its place from 0
 */
public record Name(Run run, long number, long millis, long revision, int link, Kind kind) {
    private static final String TIME = "(\\d{8}T\\d{6}\\.\\d{3}Z)";
    private static final String FOLDER = TIME + "-(\\p{XDigit}{1,16})-(\\p{XDigit}{8})";
    private static final Pattern FORM = Pattern.compile("(" + FOLDER + ")/" + FOLDER + "/(\\d{1,18})-" + TIME
            + "-(\\d{1,18})-(\\p{XDigit}{8})\\.(segment|part|base)");

    public enum Kind {
        SEGMENT,
        /** A piece of a base, but not the last. */
        PART,
        /** The last piece of a base. It is written last, so a base counts once this exists. */
        BASE
    }

    /** Returns empty for an object that is not ours. */
    static Optional<Name> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            Run run = new Run(
                    parts.group(1),
                    Long.parseUnsignedLong(parts.group(3), 16),
                    millis(parts.group(5)),
                    Long.parseUnsignedLong(parts.group(6), 16),
                    HexFormat.fromHexDigits(parts.group(7)));
            Name name = new Name(
                    run,
                    Long.parseLong(parts.group(8)),
                    millis(parts.group(9)),
                    Long.parseLong(parts.group(10)),
                    HexFormat.fromHexDigits(parts.group(11)),
                    Kind.valueOf(parts.group(12).toUpperCase(Locale.ROOT)));
            return Optional.of(name).filter(parsed -> parsed.toString().equals(text));
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }

    private static long millis(String time) {
        return Instant.from(Run.TIME.parse(time)).toEpochMilli();
    }

    /** Returns the name of another piece of the same base. */
    public Name piece(int place, boolean isLast) {
        return new Name(run, number, millis, revision, place, isLast ? Kind.BASE : Kind.PART);
    }

    /** Returns all pieces of this base, in order. */
    public Stream<Name> pieces() {
        return IntStream.rangeClosed(0, link).mapToObj(place -> piece(place, place == link));
    }

    @Override
    public String toString() {
        return run.folder() + "/" + Strings.padStart(Long.toString(number), 10, '0') + "-"
                + Run.TIME.format(Instant.ofEpochMilli(millis)) + "-" + revision + "-"
                + HexFormat.of().toHexDigits(link)
                + "." + kind.name().toLowerCase(Locale.ROOT);
    }
}
