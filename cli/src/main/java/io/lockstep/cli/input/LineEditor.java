package io.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A line editor for a terminal, with history and completion. Ctrl-C discards the line, and Ctrl-D on an empty line ends
 * the input.
 */
public final class LineEditor implements LineSource, AutoCloseable {
    private static final int REMEMBERED_LINES = 1_000;

    private final Terminal terminal;
    private final LineReader reader;
    private final WordParser parser = new WordParser();

    /**
     * The line up to the cursor, as the input of completion.
     *
     * @param words the complete words
     * @param begun the typed part of the next word, which may be empty
     */
    public record PartialLine(List<String> words, String begun) {}

    /**
     * The candidates for the next word.
     *
     * @param words the candidates, each of which starts with the typed part
     * @param areAll false if the list was truncated
     * @param ends whether the candidates are whole words, so that a space may follow
     */
    public record Completions(List<String> words, boolean areAll, boolean ends) {
        public static final Completions NONE = new Completions(List.of(), true, true);

        public Completions {
            words = List.copyOf(words);
        }
    }

    /**
     * @param completions called on the thread that reads lines, and must return quickly
     * @param history the history file
     * @param mayBeRemembered decides whether a line may be stored in the history
     */
    public LineEditor(
            Terminal terminal,
            Function<PartialLine, Completions> completions,
            Path history,
            Predicate<String> mayBeRemembered) {
        this.terminal = terminal;
        ShellHistory.makeFile(history);
        this.reader = LineReaderBuilder.builder()
                .appName("kv")
                .terminal(terminal)
                .parser(parser)
                .history(new ShellHistory(mayBeRemembered))
                .completer((ignored, line, candidates) -> candidates(completions, line, candidates))
                .variable(LineReader.HISTORY_FILE, history)
                .variable(LineReader.HISTORY_SIZE, REMEMBERED_LINES)
                .variable(LineReader.HISTORY_FILE_SIZE, REMEMBERED_LINES)
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "> ")
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.AUTO_MENU, false)
                .option(LineReader.Option.HISTORY_TIMESTAMPED, false)
                .option(LineReader.Option.BRACKETED_PASTE, true)
                .build();
    }

    /** The terminal that this process was started at. */
    public static Terminal systemTerminal() throws IOException {
        return systemTerminalBuilder().build();
    }

    private static TerminalBuilder systemTerminalBuilder() {
        // JLine's exec provider uses stty and needs no native code. The probe for grapheme clusters is off, because it
        // takes two seconds on a terminal that does not answer it.
        return TerminalBuilder.builder().system(true).provider("exec").graphemeCluster(false);
    }

    /** Reads a line without echo, even if output is redirected. Returns empty if the user cancels. */
    public static Optional<String> secretAtTerminal(String prompt) throws IOException {
        // JLine leaves the echo on if the type is "dumb". The prompt needs no feature of the terminal.
        try (Terminal terminal = systemTerminalBuilder().type("ansi").build()) {
            return Optional.of(LineReaderBuilder.builder()
                    .terminal(terminal)
                    .option(LineReader.Option.BRACKETED_PASTE, false)
                    .build()
                    .readLine(prompt, '\0'));
        } catch (UserInterruptException | EndOfFileException nothing) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> next(String prompt) {
        return emptyIfGivenUp(() -> read(prompt, null));
    }

    private Optional<String> read(String prompt, @Nullable Character mask) {
        try {
            String line = mask == null ? reader.readLine(prompt) : reader.readLine(prompt, mask);
            return Optional.of(new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        } catch (EndOfFileException end) {
            return Optional.empty();
        }
    }

    private static Optional<String> emptyIfGivenUp(Supplier<Optional<String>> line) {
        try {
            return line.get();
        } catch (UserInterruptException givenUp) {
            return Optional.of("");
        }
    }

    /** Reads a line without echo, and keeps it out of the history. */
    public Optional<String> secret(String prompt) {
        return emptyIfGivenUp(() -> unremembered(prompt, '\0'));
    }

    private Optional<String> unremembered(String prompt, @Nullable Character mask) {
        reader.setVariable(LineReader.DISABLE_HISTORY, true);
        reader.setVariable(LineReader.DISABLE_COMPLETION, true);
        parser.asItIs = true;
        try {
            return read(prompt, mask);
        } finally {
            parser.asItIs = false;
            reader.setVariable(LineReader.DISABLE_HISTORY, false);
            reader.setVariable(LineReader.DISABLE_COMPLETION, false);
        }
    }

    /**
     * Returns the terminal as a command's input. Ctrl-C cancels the command: an empty line could submit a transaction.
     */
    @Override
    public InputStream input() {
        return new LinesAsInputStream(() -> {
            try {
                return unremembered("", null);
            } catch (UserInterruptException givenUp) {
                throw new CancellationException("interrupted");
            }
        });
    }

    /** @param act runs on a thread of JLine if Ctrl-C is pressed while no line is being read */
    public void onInterrupt(Runnable act) {
        terminal.handle(Terminal.Signal.INT, signal -> act.run());
    }

    @Override
    public void close() throws IOException {
        reader.getHistory().save();
        terminal.close();
    }

    private static void candidates(
            Function<PartialLine, Completions> completions, ParsedLine line, List<Candidate> candidates) {
        List<String> before = line.words().subList(0, line.wordIndex());
        Completions found = completions.apply(new PartialLine(before, line.word()));
        for (String word : found.words()) {
            candidates.add(new Candidate(word, word, null, null, null, null, found.ends()));
        }
        if (!found.areAll()) {
            // Add a candidate that equals the typed text. It keeps JLine from inserting the common prefix of a
            // truncated list.
            candidates.add(new Candidate(line.word(), "...and more", null, null, null, null, false, 1));
        }
    }

    /** Splits a line for JLine by the rules of {@link TokenizedLine}. For completion, the line ends at the cursor. */
    private static final class WordParser implements Parser {
        /** Whether the line is data, in which quotes have no meaning. Only the thread that reads lines uses it. */
        private boolean asItIs;

        @Override
        public ParsedLine parse(String line, int cursor, ParseContext context) {
            if (context == ParseContext.COMPLETE) {
                return ToCursor.of(line, cursor);
            }
            String open = TokenizedLine.read(line).open();
            if (context == ParseContext.ACCEPT_LINE && !asItIs && !open.isEmpty()) {
                throw new EOFError(-1, -1, "open: " + open, open);
            }
            return ToCursor.of(line, line.length());
        }

        @Override
        public boolean isEscapeChar(char c) {
            return c == '\\';
        }
    }

    private record ToCursor(String line, int cursor, List<String> words, int rawWordLength)
            implements CompletingParsedLine {
        static ToCursor of(String line, int cursor) {
            String before = line.substring(0, cursor);
            TokenizedLine read = TokenizedLine.read(before);
            List<String> words = new ArrayList<>(read.words());
            if (read.lastBegin() == before.length()) {
                words.add("");
            }
            return new ToCursor(line, cursor, words, before.length() - read.lastBegin());
        }

        @Override
        public String word() {
            return words.get(words.size() - 1);
        }

        @Override
        public int wordCursor() {
            return word().length();
        }

        @Override
        public int wordIndex() {
            return words.size() - 1;
        }

        @Override
        public CharSequence escape(CharSequence candidate, boolean complete) {
            return candidate.isEmpty() ? "" : TokenizedLine.escape(candidate.toString());
        }

        @Override
        public int rawWordCursor() {
            return rawWordLength;
        }
    }
}
