package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.Version;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Prints conflicts. Lines show values in quotes, with unprintable bytes escaped. JSON has one object a line.
 *
 * @param hex whether lines show every byte of keys and values as an escape
 * @param full whether lines show large values whole
 */
public record ConflictPrinter(Format format, boolean hex, boolean full) {
    private static final int LONGEST_VALUE = 200;

    /** A key from before the sharing has no time of its own, and gets a clock below this one. */
    private static final long UNDATED_MICROS = 1_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Prints one line without values, such as "carts/ada: put at b, deleted at a". */
    public void brief(OutputBuffer out, Conflict conflict) {
        switch (format) {
            case simple -> key(out, conflict).line(": " + summary(conflict));
            case json -> out.line(json(conflict, false).toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    /** Prints each version with its site, time and value. */
    public void whole(OutputBuffer out, Conflict conflict) {
        switch (format) {
            case simple -> {
                key(out, conflict).line("");
                for (int at = 0; at < conflict.getVersionsCount(); at++) {
                    out.line((at == 0 ? "  visible  " : "  hidden   ") + line(conflict, conflict.getVersions(at)));
                }
            }
            case json -> out.line(json(conflict, true).toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    /** Prints the new state of a key, and the versions that are gone. */
    public void resolved(OutputBuffer out, Conflict conflict, Version result) {
        switch (format) {
            case simple -> {
                key(out, conflict).line(" is resolved: " + value(result));
                conflict.getVersionsList().stream()
                        .filter(version -> version.getDeleted() != result.getDeleted()
                                || !version.getValue().equals(result.getValue()))
                        .forEach(version -> out.line("  dropped  " + line(conflict, version)));
            }
            case json ->
                out.line(json(conflict, true)
                        .raw("resolved", content(new JsonObjectBuilder(), result, true))
                        .toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    static String summary(Conflict conflict) {
        return conflict.getVersionsList().stream()
                .map(version -> (version.getDeleted() ? "deleted at " : "put at ") + version.getSite())
                .collect(Collectors.joining(", "));
    }

    private OutputBuffer key(OutputBuffer out, Conflict conflict) {
        return hex ? out.add(GoStyleFormat.hex(conflict.getKey())) : out.add(conflict.getKey());
    }

    private String line(Conflict conflict, Version version) {
        int width = conflict.getVersionsList().stream()
                .mapToInt(each -> each.getSite().length())
                .max()
                .orElse(0);
        return version.getSite() + " ".repeat(width - version.getSite().length() + 2)
                + (version.getClockMicros() < UNDATED_MICROS ? "from before the sharing " : time(version)) + "  "
                + value(version);
    }

    private String value(Version version) {
        if (version.getDeleted()) {
            return "deleted";
        }
        ByteString value = version.getValue();
        ByteString shown = full || value.size() <= LONGEST_VALUE ? value : value.substring(0, LONGEST_VALUE);
        return (hex ? GoStyleFormat.hex(shown) : GoStyleFormat.quote(shown))
                + (shown.size() == value.size() ? "" : "... (" + SitePrinter.number(value.size()) + " bytes)");
    }

    private static String time(Version version) {
        return TIME.format(Instant.EPOCH.plus(version.getClockMicros(), ChronoUnit.MICROS));
    }

    private static JsonObjectBuilder json(Conflict conflict, boolean values) {
        return new JsonObjectBuilder()
                .textOrBytes("key", conflict.getKey())
                .array(
                        "versions",
                        conflict.getVersionsList(),
                        version -> content(
                                new JsonObjectBuilder()
                                        .text("site", version.getSite())
                                        .text("time", time(version)),
                                version,
                                values));
    }

    private static JsonObjectBuilder content(JsonObjectBuilder json, Version version, boolean values) {
        return values && !version.getDeleted()
                ? json.textOrBytes("value", version.getValue())
                : json.flag("deleted", version.getDeleted());
    }
}
