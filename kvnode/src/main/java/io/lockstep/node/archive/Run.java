package io.lockstep.node.archive;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;

/**
 * What one leader writes in one term and one timeline: a folder that nobody else writes into (invariant A5).
 *
 * @param chain the folder of all runs that continue one log without a gap
 * @param id a random number
 */
public record Run(String chain, long clusterId, long startedMillis, long timeline, int id) {
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Returns the first run of a new chain. */
    public static Run first(long clusterId, long startedMillis, long timeline, int id) {
        return new Run(folder(startedMillis, clusterId, id), clusterId, startedMillis, timeline, id);
    }

    public Run continuing(Run previous) {
        return new Run(previous.chain, clusterId, startedMillis, timeline, id);
    }

    private static String folder(long millis, long owner, int id) {
        return TIME.format(Instant.ofEpochMilli(millis)) + "-" + Long.toHexString(owner) + "-"
                + HexFormat.of().toHexDigits(id);
    }

    public String folder() {
        return chain + "/" + folder(startedMillis, timeline, id);
    }

    /** Returns the id as {@code --run} takes it. */
    public String idText() {
        return HexFormat.of().toHexDigits(id);
    }
}
