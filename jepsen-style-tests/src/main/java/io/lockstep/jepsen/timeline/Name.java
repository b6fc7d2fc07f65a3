package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Something that the output of a failure shares with the recorded run: a key, a prefix, an ID such as {@code job-17}, or
 * a line of the program.
 *
 * @param line the line of the failure that has it
 * @param rows the rows that concern it, in time order
 */
record Name(String text, Entry line, List<Entry> rows) {
    /** A shorter key could match by chance, so stricter rules apply to it. */
    private static final int MIN_KEY_CHARS = 3;

    private static final int MIN_LINE_CHARS = 10;

    /** A word that is in more rows, such as the name of a thread, identifies nothing. */
    private static final int MAX_ID_ROWS = 12;

    /** The run is searched for this many words of each line. */
    private static final int MAX_IDS = 5;

    /** A word with a letter and a digit or a slash. A number with a unit, such as 20ms, is not one. */
    private static final Pattern ID = Pattern.compile("(?!\\d+\\p{L}{1,3}$)(?=.*\\p{L}).*[\\d/].*");

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\d/_-]+");
    private static final Set<String> COMMON_WORDS = Set.of(
            "a", "an", "as", "at", "be", "by", "do", "i", "if", "in", "is", "it", "ms", "no", "of", "ok", "on", "or",
            "s", "so", "to", "up", "we");

    /** Searches the program's rows for what these lines name. The names of the last line come first. */
    static Stream<Name> in(List<Entry> lines, List<Entry> rows) {
        List<Bytes> keys =
                rows.stream().flatMap(row -> row.keys().stream()).distinct().toList();
        Set<String> texts = new HashSet<>();
        Set<List<Entry>> found = new HashSet<>();
        return lines.reversed().stream()
                .flatMap(line -> Stream.of(keys(line, keys, rows), ids(line, rows), quotedLines(line, rows))
                        .flatMap(names -> names))
                .filter(name -> !name.rows.isEmpty() && texts.add(name.text) && found.add(name.rows));
    }

    private static Stream<Name> keys(Entry line, List<Bytes> keys, List<Entry> rows) {
        return keys.stream()
                .filter(key -> !key.text().endsWith("/") && mentions(line.text(), key.text()))
                .map(key -> of(
                        key.text(),
                        line,
                        rows,
                        row -> row.isPrinted()
                                ? mentions(row.text(), key.text())
                                : row.keys().contains(key)));
    }

    private static Stream<Name> ids(Entry line, List<Entry> rows) {
        return WORD.matcher(line.text())
                .results()
                .map(MatchResult::group)
                .filter(ID.asMatchPredicate())
                .limit(MAX_IDS)
                .map(word -> word.endsWith("/") ? prefix(word, line, rows) : id(word, line, rows))
                .filter(name -> name.text.endsWith("/") || name.rows.size() <= MAX_ID_ROWS);
    }

    private static Name prefix(String prefix, Entry line, List<Entry> rows) {
        return of(
                prefix,
                line,
                rows,
                row -> row.keys().stream().anyMatch(key -> key.text().startsWith(prefix)));
    }

    /** An ID may be a part of a key, of a value or of a printed line. */
    private static Name id(String id, Entry line, List<Entry> rows) {
        String parts = id.replace('/', ' ').strip();
        return of(
                id,
                line,
                rows,
                row -> row.usersText().map(text -> text.replace('/', ' ')).anyMatch(text -> containsWord(text, parts)));
    }

    private static Stream<Name> quotedLines(Entry line, List<Entry> rows) {
        return rows.stream()
                .filter(Entry::isPrinted)
                .map(row -> row.text().strip())
                .filter(text -> text.length() >= MIN_LINE_CHARS && containsWord(line.text(), text))
                .distinct()
                .map(text -> of(text, line, rows, row -> row.text().strip().equals(text)));
    }

    private static Name of(String text, Entry line, List<Entry> rows, Predicate<Entry> concerned) {
        return new Name(text, line, rows.stream().filter(concerned).toList());
    }

    String quoted() {
        return Bytes.of(ByteString.copyFromUtf8(text)).quoted();
    }

    /** Returns whether the failure's line also has a value of this row. */
    boolean hasValueOf(Entry row) {
        return row.usersText()
                .anyMatch(value -> !value.isBlank() && !value.equals(text) && containsWord(line.text(), value));
    }

    /** A number or a common word counts only in quotes. A short key must stand alone, unlike the t of "don't". */
    private static boolean mentions(String line, String key) {
        if (key.chars().noneMatch(Character::isLetter) || COMMON_WORDS.contains(key.toLowerCase(Locale.ROOT))) {
            return isInQuotes(line, key);
        }
        if (key.length() < MIN_KEY_CHARS) {
            return isInQuotes(line, key)
                    || List.of(line.split("[\\s:=,;()\\[\\]]")).contains(key);
        }
        return containsWord(line, key);
    }

    private static boolean isInQuotes(String line, String word) {
        return Stream.of("'", "\"", "`").anyMatch(quote -> line.contains(quote + word + quote));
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
