package io.lockstep.node.archive;

import com.google.common.base.Strings;
import io.lockstep.proto.time.TimestampFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The name of an archived object: {@code CHAIN/RUN/NUMBER-TIME-REVISION-LINK.KIND}. The names alone show what can be
 * restored. So a listing is enough, and there is no index that could disagree with the objects.
 *
 * @param number the segment's sequence number in its chain. A base has the number of the first segment that may have
 * entries that the base lacks
 * @param millis with this object, the archive is complete up to this time
 * @param link for a segment, the id of the run that wrote the previous segment. For a piece of a base, its position,
 * from 0
 */
public record ObjectName(LeaderRun run, long number, long millis, long revision, int link, Kind kind) {
    private static final Pattern FORM = Pattern.compile(
            "(\\d{1,18})-" + LeaderRun.TIME_FORM + "-(\\d{1,18})-(\\p{XDigit}{8})\\.(segment|part|base)");

    public enum Kind {
        SEGMENT,
        /** A piece of a base, but not the last. */
        PART,
        /** The last piece of a base. It is written last, so a base counts once this exists. */
        BASE
    }

    /** Returns empty for an object that is not ours. */
    public static Optional<ObjectName> parse(LeaderRun run, String file) {
        Matcher parts = FORM.matcher(file);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            ObjectName name = new ObjectName(
                    run,
                    Long.parseLong(parts.group(1)),
                    LeaderRun.millis(parts.group(2)),
                    Long.parseLong(parts.group(3)),
                    HexFormat.fromHexDigits(parts.group(4)),
                    Kind.valueOf(parts.group(5).toUpperCase(Locale.ROOT)));
            return Optional.of(name).filter(parsed -> parsed.file().equals(file));
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }

    static String padded(long number) {
        return Strings.padStart(Long.toString(number), 10, '0');
    }

    /** Returns the name of another piece of the same base. */
    public ObjectName piece(int place, boolean isLast) {
        return new ObjectName(run, number, millis, revision, place, isLast ? Kind.BASE : Kind.PART);
    }

    /** Whether this segment directly follows another one of its chain. */
    boolean continues(ObjectName segment) {
        return number == segment.number + 1 && link == segment.run.id();
    }

    /** Whether this is a base, and all its pieces are among these names (invariant A3). */
    boolean isWholeBase(Set<ObjectName> names) {
        return kind == Kind.BASE && link >= 0 && pieces().allMatch(names::contains);
    }

    /** Returns all pieces of this base, in order. */
    public Stream<ObjectName> pieces() {
        return IntStream.rangeClosed(0, link).mapToObj(place -> piece(place, place == link));
    }

    /** Returns the time and the revision, for a message. */
    public String inWords() {
        return TimestampFormat.of(millis) + " (revision " + revision + ")";
    }

    @Override
    public String toString() {
        return run.folder() + "/" + file();
    }

    String file() {
        return padded(number) + "-"
                + LeaderRun.TIME.format(Instant.ofEpochMilli(millis)) + "-" + revision + "-"
                + HexFormat.of().toHexDigits(link)
                + "." + kind.name().toLowerCase(Locale.ROOT);
    }
}
