package io.lockstep.cli.shell;

import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.input.LineEditor;
import io.lockstep.cli.input.LineSource;
import io.lockstep.cli.input.ScriptLineReader;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.input.TokenizedLine.SyntaxError;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines and runs each as a command. At a terminal each command runs on its own thread, which Ctrl-C interrupts. A
 * command that ignores the interrupt is abandoned.
 */
final class Shell {
    private static final long GRACE_SECONDS = 5;

    private final LineSource lines;
    private final Console console;
    private final Prompt prompt;
    private final Optional<LineEditor> terminal;
    /** The running command's thread. The thread that reads lines sets it, and JLine's signal thread interrupts it. */
    private final AtomicReference<@Nullable Thread> running = new AtomicReference<>();
    /** When Ctrl-C interrupted this command, or 0. JLine's signal thread writes it, and the reading thread reads it. */
    private volatile long interruptedNanos;

    Shell(LineSource lines, Console console, ShellSession shared, Optional<LineEditor> terminal) {
        this.lines = lines;
        this.console = console;
        this.prompt = new Prompt(console, shared);
        this.terminal = terminal;
        terminal.ifPresent(editor -> editor.onInterrupt(this::interrupt));
    }

    /**
     * Returns the exit code of the last command. A script ends at its first failure, because its later lines may rely on
     * the failed command, or be its input.
     */
    int run() throws IOException {
        int result = CommandFailed.DONE;
        while (true) {
            Optional<String> line = next();
            if (line.isEmpty()) {
                return result;
            }
            try {
                List<String> words = withoutName(TokenizedLine.read(line.get()).complete());
                if (words.isEmpty()) {
                    continue;
                }
                if (words.get(0).equals("exit") || words.get(0).equals("quit")) {
                    return exit(words, result);
                }
                result = execute(words.toArray(String[]::new));
            } catch (SyntaxError bad) {
                console.error(String.valueOf(bad.getMessage()));
                result = CommandFailed.USAGE;
            } catch (CommandFailed failed) {
                console.error(String.valueOf(failed.getMessage()));
                result = failed.exitCode();
            }
            console.out().flush();
            if (terminal.isEmpty() && result != CommandFailed.DONE) {
                // Every other failure has printed its own message.
                if (result == CommandFailed.BROKEN_PIPE && lines.next("").isPresent()) {
                    console.error("the rest of the script was not run: standard output is closed");
                }
                return result;
            }
        }
    }

    /** Reads one command. In a script it joins lines while a quote is open; at a terminal the editor does that. */
    private Optional<String> next() throws IOException {
        Optional<String> line = lines.next(terminal.isPresent() ? prompt.text() : "");
        if (line.isEmpty() || terminal.isPresent()) {
            return line;
        }
        StringBuilder whole = new StringBuilder(line.get());
        for (String open = TokenizedLine.read(line.get()).open(); !open.isEmpty(); ) {
            Optional<String> more = lines.next("");
            if (more.isEmpty()) {
                break;
            }
            if (whole.append('\n').append(more.get()).length() > ScriptLineReader.MAX_LINE_BYTES) {
                throw new IOException("the quote " + open + " is not closed within "
                        + (ScriptLineReader.MAX_LINE_BYTES >> 20) + " MiB");
            }
            // Parse only the new line. Parsing all lines again would take quadratic time for a quote that is never
            // closed.
            open = TokenizedLine.read(open + "\n" + more.get()).open();
        }
        return Optional.of(whole.toString());
    }

    /** Drops a leading "kv", which users type out of habit. */
    private static List<String> withoutName(List<String> words) {
        return !words.isEmpty() && words.get(0).equals("kv") ? words.subList(1, words.size()) : words;
    }

    private static int exit(List<String> words, int result) {
        if (words.size() == 1) {
            return result;
        }
        try {
            int code = Integer.parseInt(words.get(1));
            if (words.size() == 2 && code >= 0 && code <= 255) {
                return code;
            }
        } catch (NumberFormatException bad) {
            // The exception below reports the error.
        }
        throw CommandFailed.usage("write exit, or exit and a number up to 255");
    }

    private int execute(String[] words) {
        if (terminal.isEmpty()) {
            return Kv.run(words, console);
        }
        CompletableFuture<Integer> code = new CompletableFuture<>();
        Thread thread = new Thread(() -> complete(code, words), "kv-command");
        thread.setDaemon(true);
        interruptedNanos = 0;
        running.set(thread); // set first, or an early Ctrl-C would be lost
        thread.start();
        try {
            return await(code);
        } finally {
            running.set(null);
        }
    }

    private void complete(CompletableFuture<Integer> code, String[] words) {
        try {
            if (interruptedNanos != 0) {
                Thread.currentThread().interrupt(); // an interrupt before the thread's start has no effect
            }
            code.complete(Kv.run(words, console));
        } catch (Throwable unforeseen) { // a failing command must not end the shell
            console.error("this should not happen, please report it: " + unforeseen);
            code.complete(CommandFailed.FAILED);
        }
    }

    /** Waits for the command without a limit, but for only a few seconds after Ctrl-C. */
    private int await(CompletableFuture<Integer> code) {
        while (true) {
            try {
                return code.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException stillRuns) {
                if (givenUp()) {
                    console.error("the command ignores Ctrl-C, and keeps running in the background");
                    return CommandFailed.INTERRUPTED;
                }
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
                return CommandFailed.INTERRUPTED;
            }
        }
    }

    private boolean givenUp() {
        long since = interruptedNanos;
        return since != 0 && System.nanoTime() - since > TimeUnit.SECONDS.toNanos(GRACE_SECONDS);
    }

    private void interrupt() {
        Thread command = running.get();
        if (command != null) {
            interruptedNanos = System.nanoTime();
            command.interrupt();
        }
    }
}
