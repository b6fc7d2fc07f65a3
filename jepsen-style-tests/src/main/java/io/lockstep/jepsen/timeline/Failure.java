package io.lockstep.jepsen.timeline;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The first copy that has failed, or else the check.
 *
 * @param description how it ended
 * @param lastLines what it printed last
 */
public record Failure(String name, double seconds, String description, List<String> lastLines) {
    /** A shorter key could match by chance, so stricter rules apply to it. */
    private static final int MIN_KEY_CHARS = 3;

    private static final Set<String> COMMON_WORDS = Set.of(
            "a", "an", "as", "at", "be", "by", "do", "i", "if", "in", "is", "it", "ms", "no", "of", "ok", "on", "or",
            "s", "so", "to", "up", "we");

    /** Returns whether the last lines contain this key as a whole word. */
    boolean names(Bytes key) {
        String word = key.text();
        return word.length() >= MIN_KEY_CHARS
                ? lastLines.stream().anyMatch(line -> containsWord(line, word))
                : lastLines.stream().anyMatch(shortKey(word).asPredicate());
    }

    /** A number or a common word counts only in quotes. Others must stand alone, unlike the t of "don't". */
    private static Pattern shortKey(String word) {
        String quoted = "(['\"`])" + Pattern.quote(word) + "\\1";
        String alone = "(?<![^\\s(\\[])" + Pattern.quote(word) + "(?![^\\s:=,;)\\]])";
        boolean distinct =
                word.chars().anyMatch(Character::isLetter) && !COMMON_WORDS.contains(word.toLowerCase(Locale.ROOT));
        return Pattern.compile(distinct ? quoted + "|" + alone : quoted);
    }

    private static boolean containsWord(String line, String word) {
        for (int at = line.indexOf(word); at >= 0; at = line.indexOf(word, at + 1)) {
            if (!continuesWord(line, at - 1) && !continuesWord(line, at + word.length())) {
                return true;
            }
        }
        return false;
    }

    private static boolean continuesWord(String line, int at) {
        return at >= 0
                && at < line.length()
                && (Character.isLetterOrDigit(line.charAt(at)) || "/-_".indexOf(line.charAt(at)) >= 0);
    }
}
