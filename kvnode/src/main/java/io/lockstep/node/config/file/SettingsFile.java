package io.lockstep.node.config.file;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * Parses a settings file into its lines. The file is YAML: flat, or with etcd's nested sections. Older releases read it
 * as Java properties, which look the same except for {@code key=value} and backslash escapes. Such files keep their
 * meaning.
 */
public final class SettingsFile {
    /**
     * @param number the line number, starting at 1; 0 if unknown
     * @param isQuoted whether the value is YAML's text in quotes, so that an empty one differs from a missing one
     */
    public record Line(String name, String value, int number, boolean isQuoted) {
        public Line(String name, String value, int number) {
            this(name, value, number, false);
        }
    }

    /** Thrown if the file is invalid. The message names the line and what to do; the caller adds the file's name. */
    public static final class UnreadableException extends Exception {
        private static final long serialVersionUID = 1L;
        private final boolean yaml;

        /** @param yaml true if the file is clearly meant as YAML, so that it must not be retried as properties */
        UnreadableException(String message, boolean yaml) {
            super(message);
            this.yaml = yaml;
        }
    }

    private SettingsFile() {}

    /**
     * @param known names of all settings
     */
    public static List<Line> lines(String text, Set<String> known) throws UnreadableException {
        List<Line> lines = parse(text, known);
        for (Line line : lines) {
            // A zero byte or a lone surrogate can't occur in a flag, a variable or a path.
            if (line.value().indexOf('\0') >= 0
                    || !StandardCharsets.UTF_8.newEncoder().canEncode(line.value())) {
                throw new UnreadableException(
                        "the value of " + line.name() + " has a zero byte or a lone surrogate: remove it", true);
            }
        }
        return lines;
    }

    private static List<Line> parse(String text, Set<String> known) throws UnreadableException {
        try {
            return new YamlSettingsParser(text, known).read();
        } catch (YamlSettingsParser.NoMapping e) {
            List<Line> lines = properties(text);
            for (Line line : lines) {
                if (!isWhole(line.value())) {
                    throw new UnreadableException(
                            "the value of " + line.name()
                                    + " has an unclosed quote, or a trailing comment, which needs"
                                    + " a colon after the name: \"" + line.name() + ": value  # comment\"",
                            true);
                }
            }
            return lines;
        } catch (UnreadableException e) {
            List<Line> lines = e.yaml ? List.of() : properties(text);
            if (!lines.isEmpty()
                    && lines.stream().allMatch(line -> known.contains(line.name()) && isWhole(line.value()))) {
                return lines;
            }
            throw e;
        }
    }

    /** Whether a value that was read as a property is intact: it has no trailing comment and no unclosed quote. */
    private static boolean isWhole(String value) {
        boolean quoteOpens = value.startsWith("\"") || value.startsWith("'");
        return !value.contains(" #") && !value.contains("\t#") && (!quoteOpens || isQuoted(value));
    }

    private static List<Line> properties(String text) throws UnreadableException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new UnreadableException(
                    "it is neither YAML nor made of lines like \"data-dir: /var/lib/lockstep\": " + e.getMessage(),
                    false);
        }
        List<Line> lines = new ArrayList<>();
        for (String name : new TreeSet<>(properties.stringPropertyNames())) {
            lines.add(new Line(name, unquoted(properties.getProperty(name, "").strip()), 0));
        }
        return lines;
    }

    private static String unquoted(String value) {
        return isQuoted(value) ? value.substring(1, value.length() - 1) : value;
    }

    private static boolean isQuoted(String value) {
        char first = value.isEmpty() ? ' ' : value.charAt(0);
        return value.length() > 1 && (first == '"' || first == '\'') && value.charAt(value.length() - 1) == first;
    }
}
