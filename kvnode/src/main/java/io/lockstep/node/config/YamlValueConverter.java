package io.lockstep.node.config;

import java.util.Locale;
import java.util.Set;

/**
 * Converts the values that mean something else in etcd's file than on a command line, because etcd reads the file as
 * typed YAML.
 */
final class YamlValueConverter {
    private static final Set<String> NULL = Set.of("null", "Null", "NULL", "~");

    private YamlValueConverter() {}

    /** Converts a value of the file to the form of a flag. Returns an empty string if the line sets nothing. */
    static String asFlag(String setting, String value) {
        if (NULL.contains(value) && !Settings.has(setting, EtcdValueQuirk.LITERAL)) {
            return "";
        }
        // A number below a million is probably not meant as nanoseconds, but is a time whose unit was forgotten. Leave
        // it for the parser to refuse.
        if (Settings.has(setting, EtcdValueQuirk.NANOS)
                && value.matches("\\d{7,19}|\\d(\\.\\d{1,18})?e\\+?(0?[6-9]|1[0-7])")) {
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
