package io.lockstep.cli.command;

import io.lockstep.cli.input.LineEditor;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;

/** Reads passwords that are not on the command line: from the terminal without echo, or from standard input. */
public final class PasswordReader {
    private PasswordReader() {}

    /** Reads a new password: twice from the terminal if interactive, and otherwise once from standard input. */
    public static String readNew(Console console, String user, boolean interactive) {
        Optional<Prompter> prompter = interactive ? prompter(console) : Optional.empty();
        if (prompter.isEmpty()) {
            return line(console);
        }
        String first = prompter.get().ask("Password of " + user + ": ");
        if (!first.equals(prompter.get().ask("Type password of " + user + " again for confirmation: "))) {
            throw CommandFailed.usage("the two passwords differ: nothing was changed");
        }
        return first;
    }

    /**
     * Reads the password of the user who logs in.
     *
     * @param inputIsTaken whether the command reads standard input, which then can't supply the password
     */
    static String readForLogIn(Console console, boolean inputIsTaken) {
        Optional<Prompter> prompter = prompter(console);
        if (prompter.isEmpty() && inputIsTaken) {
            throw CommandFailed.usage(
                    "there is no terminal to prompt for the password, and standard input is in use for"
                            + " something else: give it with --user NAME:PASSWORD, --password or LOCKSTEP_PASSWORD");
        }
        return prompter.isEmpty() ? line(console) : prompter.get().ask("Password: ");
    }

    /** Prompts for a line without echoing it. */
    public interface Prompter {
        String ask(String prompt);
    }

    private static Optional<Prompter> prompter(Console console) {
        return terminal(console).map(terminal -> prompt -> {
            try (ProgressIndicator _ = ProgressIndicator.paused(console)) {
                return terminal.ask(prompt);
            }
        });
    }

    /** Returns the shell's prompter inside a shell, and otherwise one for the process's terminal, if there is one. */
    private static Optional<Prompter> terminal(Console console) {
        if (console.shared().isPresent()) {
            return console.shared().get().prompter();
        }
        // Java's console comes first: JLine echoes the password if TERM is "dumb", and hides the prompt if the terminal
        // has no size.
        java.io.Console terminal = System.console();
        if (terminal != null) {
            return Optional.of(prompt -> typed(terminal, prompt));
        }
        // Java has no console if output is redirected. The launcher still reports whether input comes from a terminal.
        return Boolean.getBoolean("kv.typed") ? Optional.of(PasswordReader::typedUnseen) : Optional.empty();
    }

    private static String typedUnseen(String prompt) {
        try {
            return LineEditor.secretAtTerminal(prompt).orElseThrow(() -> CommandFailed.usage("no password was typed"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot ask for the password at the terminal", unreadable);
        }
    }

    private static String typed(java.io.Console terminal, String prompt) {
        char[] password = terminal.readPassword("%s", prompt);
        if (password == null) {
            throw CommandFailed.usage("no password was typed");
        }
        String text = new String(password);
        Arrays.fill(password, '\0');
        return text;
    }

    /** Reads only one line, since the next line may hold another password. */
    private static String line(Console console) {
        console.prompt("Type the password, which will be visible:");
        try (ProgressIndicator _ = ProgressIndicator.paused(console)) {
            String password = console.lines()
                    .next("")
                    .map(RawArgumentBytes::text)
                    .orElse("")
                    .replace("\r", "");
            if (password.isEmpty()) {
                throw CommandFailed.usage("the password is empty: give it on standard input, or with --password");
            }
            return password;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the password from standard input", unreadable);
        }
    }
}
