package io.lockstep.cli.input;

import java.util.ArrayList;
import java.util.List;

/**
 * A line that is split into words with a Unix shell's quoting: {@code 'literal'}, <code>"with \" and \\"</code>, {@code
 * a\ b}, {@code # comment}. The line may be incomplete, with an open quote or a final backslash.
 *
 * @param words the words without their quotes
 * @param lastBegin the offset of the last word with its quotes; the line's length if it ends with a space
 * @param open the open quote or backslash; empty if the line is complete
 */
public record TokenizedLine(List<String> words, int lastBegin, String open) {
    private static final List<String> OPERATORS = List.of("|", "||", "&", "&&", ";", ">", ">>", "<", "<<");
    private static final String IN_DOUBLE_QUOTES = "\"\\$`";
    private static final String SPECIAL = " \t\r\"'\\#|&;<>*?$`!(){}[]~";

    /** Thrown for a line that can't be parsed. The message is one line. */
    public static final class SyntaxError extends Exception {
        private static final long serialVersionUID = 1L;

        SyntaxError(String message) {
            super(message, null, false, false);
        }
    }

    /** Reads one line, which may hold line breaks in its quotes. */
    private static final class Scanner {
        private final String line;
        private final List<String> words = new ArrayList<>();
        private final StringBuilder word = new StringBuilder();
        private int at;
        private int begin = -1;
        private boolean quoted;
        private String open = "";

        Scanner(String line) {
            this.line = line;
        }

        TokenizedLine scan() {
            while (at < line.length()) {
                char c = line.charAt(at);
                if (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
                    end();
                    at++;
                } else if (c == '#' && begin < 0) {
                    int lineEnd = line.indexOf('\n', at);
                    at = lineEnd < 0 ? line.length() : lineEnd;
                } else {
                    begin = begin < 0 ? at : begin;
                    part(c);
                }
            }
            int last = begin < 0 ? line.length() : begin;
            end();
            return new TokenizedLine(List.copyOf(words), last, open);
        }

        private void part(char c) {
            switch (c) {
                case '\'' -> singleQuoted();
                case '"' -> doubleQuoted();
                case '\\' -> escaped();
                default -> {
                    word.append(c);
                    at++;
                }
            }
        }

        private void singleQuoted() {
            quoted = true;
            int close = line.indexOf('\'', at + 1);
            if (close < 0) {
                open = "'";
            }
            word.append(line, at + 1, close < 0 ? line.length() : close);
            at = close < 0 ? line.length() : close + 1;
        }

        private void doubleQuoted() {
            quoted = true;
            for (at++; at < line.length() && line.charAt(at) != '"'; at++) {
                boolean escape = line.charAt(at) == '\\'
                        && at + 1 < line.length()
                        && IN_DOUBLE_QUOTES.indexOf(line.charAt(at + 1)) >= 0;
                at = escape ? at + 1 : at;
                word.append(line.charAt(at));
            }
            if (at >= line.length()) {
                open = "\"";
            }
            at++;
        }

        /** Reads the character after a backslash. A backslash before a line break continues the line. */
        private void escaped() {
            quoted = true;
            if (at + 1 >= line.length()) {
                open = "\\";
            } else if (line.charAt(at + 1) != '\n') {
                word.append(line.charAt(at + 1));
            }
            at += 2;
        }

        private void end() {
            if (begin >= 0) {
                String text = word.toString();
                words.add(!quoted && OPERATORS.contains(text) ? OPERATOR + text : text);
            }
            word.setLength(0);
            begin = -1;
            quoted = false;
        }
    }

    /** Marks an unquoted shell operator such as {@code |}. No real argument can contain this character. */
    private static final char OPERATOR = '\0';

    /** Reads a line that may not be complete yet. */
    public static TokenizedLine read(String line) {
        return new Scanner(line).scan();
    }

    /** Returns the words, and fails if the line is incomplete or contains a shell operator. */
    public List<String> complete() throws SyntaxError {
        if (!open.isEmpty()) {
            throw new SyntaxError(
                    open.equals("\\") ? "the last line ends with \\" : "the quote " + open + " is not closed");
        }
        for (String word : words) {
            if (!word.isEmpty() && word.charAt(0) == OPERATOR) {
                throw new SyntaxError("there is no " + word.substring(1)
                        + " here: this shell has no pipes, redirections or lists; quote it to use it as an argument");
            }
        }
        return words;
    }

    /** Escapes a word so that it is read back unchanged. */
    public static String escape(String word) {
        if (word.isEmpty()) {
            return "''";
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < word.length(); i++) {
            if (SPECIAL.indexOf(word.charAt(i)) >= 0) {
                text.append('\\');
            }
            text.append(word.charAt(i));
        }
        return text.toString();
    }
}
