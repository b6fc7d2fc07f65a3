package io.lockstep.node.archive;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The objects that one leader archives in one term and one timeline. They have a folder that no other leader writes
 * into (invariant A5).
 *
 * @param chain the parent folder of all runs that continue one log without a gap
 * @param id a random number
 */
public record LeaderRun(String chain, long clusterId, long startedMillis, long timeline, int id) {
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    static final String TIME_FORM = "(\\d{8}T\\d{6}\\.\\d{3}Z)";
    private static final Pattern FOLDER = Pattern.compile(TIME_FORM + "-(\\p{XDigit}{1,16})-(\\p{XDigit}{8})");

    /** Returns the first run of a chain, without its timeline; empty for a folder that is not ours. */
    public static Optional<LeaderRun> parseChain(String folder) {
        Matcher parts = FOLDER.matcher(folder);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            long owner = Long.parseUnsignedLong(parts.group(2), 16);
            LeaderRun run = first(owner, millis(parts.group(1)), 0, HexFormat.fromHexDigits(parts.group(3)));
            return Optional.of(run).filter(parsed -> parsed.chain.equals(folder));
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }

    /** Returns a run of this chain. Its folder has the form of a chain's, with the timeline in place of the cluster's id. */
    Optional<LeaderRun> parseRun(String folder) {
        return parseChain(folder).map(run -> new LeaderRun(chain, clusterId, run.startedMillis, run.clusterId, run.id));
    }

    static long millis(String time) {
        return Instant.from(TIME.parse(time)).toEpochMilli();
    }

    /** Returns the first run of a new chain. */
    public static LeaderRun first(long clusterId, long startedMillis, long timeline, int id) {
        return new LeaderRun(folder(startedMillis, clusterId, id), clusterId, startedMillis, timeline, id);
    }

    public LeaderRun continuing(LeaderRun previous) {
        return new LeaderRun(previous.chain, clusterId, startedMillis, timeline, id);
    }

    private static String folder(long millis, long owner, int id) {
        return TIME.format(Instant.ofEpochMilli(millis)) + "-" + Long.toHexString(owner) + "-"
                + HexFormat.of().toHexDigits(id);
    }

    public String folder() {
        return chain + "/" + folder(startedMillis, timeline, id);
    }

    /** Returns the id in the form that {@code --run} accepts. */
    public String idText() {
        return HexFormat.of().toHexDigits(id);
    }
}
