package io.lockstep.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command in a {@code console} block of the manual, with the output that the page shows for it.
 *
 * @param input the command's here-document, or empty
 * @param shown the output, in which "…" stands for any text
 * @param endless whether the command runs until the reader presses Ctrl-C
 */
record Step(List<String> words, String input, String shown, boolean endless) {
    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n(.*?)```");
    private static final Pattern STEP = Pattern.compile(
            "(?s)\\$ (?<line>(?:'[^']*'|[^'\n])*?)(?: <<END\n(?<input>.*?)END)?\n(?<shown>.*?)(?<endless>\\^C\n)?");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    /** Returns the steps of a page below {@code docs/use}, in order. */
    static List<Step> of(String page) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../docs/use", page)))
                .results()
                .flatMap(block -> Arrays.stream(block.group(1).split("(?m)^(?=\\$ )")))
                .map(Step::parse)
                .toList();
    }

    private static Step parse(String text) {
        Matcher step = STEP.matcher(text);
        if (!step.matches()) {
            throw new IllegalArgumentException("not a command with its output: " + text);
        }
        List<String> words = WORD.matcher(step.group("line"))
                .results()
                .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                .toList();
        String input = Objects.requireNonNullElse(step.group("input"), "");
        return new Step(words, input, step.group("shown"), step.group("endless") != null);
    }

    Step replace(String printed, String actual) {
        List<String> typed =
                words.stream().map(word -> word.replace(printed, actual)).toList();
        return new Step(typed, input, shown.replace(printed, actual), endless);
    }

    /** Returns a regular expression for the shown output, to be matched against {@link #masked} output. */
    String expected() {
        return Arrays.stream(masked(shown).split("…", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*", "(?s)", ""));
    }

    /** Hides what differs from run to run: ids, times, and which node has which role. */
    String masked(String output) {
        String text = output.strip()
                .replaceAll("(lease|member) \\p{XDigit}+\\b", "$1 ID")
                .replaceAll("at most \\d+ ms", "at most N ms")
                .replaceAll("\\d{4}-[\\d-]{5}T[\\d:.]{12}Z", "TIME")
                .replaceAll("node\\d", "node");
        if (!words.get(1).equals("status")) {
            return text;
        }
        // Keeps the columns ROLE, REVISION and STATE.
        return text.lines()
                .map(row -> row.replaceAll("^(?:\\S+ +){3}(\\S+) +\\S+ +(\\S+) +\\S+ +", "$1 $2 "))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
