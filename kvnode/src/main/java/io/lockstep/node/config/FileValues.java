package io.lockstep.node.config;

import java.util.Locale;
import java.util.Set;

/** Values that mean something else in etcd's file than on a command line, because etcd reads the file as typed YAML. */
final class FileValues {
    private static final Set<String> NULL = Set.of("null", "Null", "NULL", "~");

    /** The settings whose values are taken literally, even "null", because a member's identity depends on them. */
    private static final Set<String> LITERAL =
            Set.of(Settings.NAME.name(), Settings.DATA_DIR.name(), Settings.INITIAL_CLUSTER_TOKEN.name());

    /** The durations that Go programs write into the file as a number of nanoseconds. */
    private static final Set<String> TIMES = Set.of(
            Settings.CORRUPT_CHECK_TIME.name(),
            Settings.WATCH_PROGRESS_INTERVAL.name(),
            Settings.WARNING_APPLY_DURATION.name(),
            Settings.WARNING_UNARY_REQUEST_DURATION.name());

    private FileValues() {}

    /** Converts a value of the file to the form of a flag. Returns an empty string if the line sets nothing. */
    static String asFlag(String setting, String value) {
        if (NULL.contains(value) && !LITERAL.contains(setting)) {
            return "";
        }
        // A number below a million is probably not meant as nanoseconds, but is a time whose unit was forgotten. Leave
        // it for the parser to refuse.
        if (TIMES.contains(setting) && value.matches("\\d{7,19}|\\d(\\.\\d{1,18})?e\\+?(0?[6-9]|1[0-7])")) {
            return ValueKind.whole(setting, value) + "ns";
        }
        if (!Settings.ETCD.isSwitch(setting)) {
            return value;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "yes", "y", "on" -> "true";
            case "no", "n", "off" -> "false";
            default -> value;
        };
    }
}
