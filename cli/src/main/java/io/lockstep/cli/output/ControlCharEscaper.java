package io.lockstep.cli.output;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes control characters in untrusted text before it reaches a terminal, where they could hide or forge output.
 * They are written as in Java and JSON: {@code \n}, <code>&#92;u001b</code>.
 */
public final class ControlCharEscaper {
    private static final String ACTS = "[\\p{Cc}\\u2028\\u2029\\u202a-\\u202e\\u2066-\\u2069&&[^\\t";
    private static final Pattern IN_A_LINE = Pattern.compile(ACTS + "]]");
    private static final Pattern IN_LINES = Pattern.compile(ACTS + "\\n]]");

    private ControlCharEscaper() {}

    /** Escapes a name, key or message, including its line breaks. */
    public static String line(String text) {
        return show(IN_A_LINE, text);
    }

    /** Escapes a value, but keeps its line breaks. */
    static String lines(String text) {
        return show(IN_LINES, text);
    }

    private static String show(Pattern acts, String text) {
        return acts.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group().equals("\n")
                                ? "\\n"
                                : String.format("\\u%04x", (int) found.group().charAt(0))));
    }
}
