package io.lockstep.node.base;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes text from users or the network safe to print: in a log or on a terminal, it can neither start a new line nor
 * send control codes.
 */
public final class LogTextEscaper {
    /** Matches line separators, characters that change the text direction, and all control characters but tab. */
    private static final Pattern ACTS =
            Pattern.compile("[\\p{Cc}\\u2028\\u2029\\u202a-\\u202e\\u2066-\\u2069&&[^\\t]]");

    private LogTextEscaper() {}

    /** Escapes unsafe characters as in Java: {@code \n}, {@code \\u001b}. */
    public static String of(String text) {
        return ACTS.matcher(text).replaceAll(found -> Matcher.quoteReplacement(written(found.group())));
    }

    private static String written(String character) {
        return character.equals("\n") ? "\\n" : String.format("\\u%04x", (int) character.charAt(0));
    }
}
