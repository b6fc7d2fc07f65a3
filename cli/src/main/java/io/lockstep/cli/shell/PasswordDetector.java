package io.lockstep.cli.shell;

import io.lockstep.cli.input.TokenizedLine;
import java.util.List;

/** Detects lines that contain a password, which must stay out of the shell's history. */
final class PasswordDetector {
    private PasswordDetector() {}

    /** Whether the line may contain a password. A line that can't be parsed is assumed to contain one. */
    static boolean mayContainPassword(String line) {
        TokenizedLine read = TokenizedLine.read(line);
        if (!read.open().isEmpty()) {
            return true;
        }
        List<String> words = read.words();
        for (int at = 0; at < words.size(); at++) {
            String word = words.get(at);
            String before = at == 0 ? "" : words.get(at - 1);
            boolean caller = word.matches("(?s)--(other-)?user=.*") || before.matches("--(other-)?user");
            boolean added = words.contains("user") && words.contains("add") && !word.startsWith("-");
            boolean password = word.contains("password") && word.startsWith("-") && !word.equals("--no-password");
            if (password || word.startsWith("--auth-jwt-token") || ((caller || added) && word.contains(":"))) {
                return true;
            }
        }
        return false;
    }
}
