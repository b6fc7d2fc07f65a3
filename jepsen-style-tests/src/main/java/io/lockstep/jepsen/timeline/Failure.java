package io.lockstep.jepsen.timeline;

import java.util.List;

/**
 * The first copy that has failed, or else the check.
 *
 * @param description how it ended
 * @param lastLines what it printed last
 */
public record Failure(String name, double seconds, String description, List<String> lastLines) {
    /** A shorter key would match by chance. */
    private static final int MIN_KEY_CHARS = 3;

    /** Returns whether the last lines contain this key as a whole word. */
    boolean names(Bytes key) {
        String word = key.text();
        return word.length() >= MIN_KEY_CHARS && lastLines.stream().anyMatch(line -> containsWord(line, word));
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
