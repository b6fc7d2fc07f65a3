package io.lockstep.cli.command;

import io.lockstep.cli.input.Editor;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;

/** Where passwords come from that are not on the command line: the terminal, unseen, or a line of standard input. */
public final class Passwords {
    private Passwords() {}

    /** Twice at a terminal; without one, or not interactively, once from standard input. */
    public static String fresh(Console console, String user, boolean interactive) {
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
     * Of the one who calls.
     *
     * @param inputIsTaken standard input is read for something else, so there is no password in it
     */
    static String own(Console console, boolean inputIsTaken) {
        Optional<Prompter> prompter = prompter(console);
        if (prompter.isEmpty() && inputIsTaken) {
            throw CommandFailed.usage("there is no terminal to ask for the password at, and standard input is read for"
                    + " something else: give it with --user NAME:PASSWORD, --password or LOCKSTEP_PASSWORD");
        }
        return prompter.isEmpty() ? line(console) : prompter.get().ask("Password: ");
    }

    /** Asks somebody who does not see what he types. */
    public interface Prompter {
        String ask(String prompt);
    }

    private static Optional<Prompter> prompter(Console console) {
        return terminal(console).map(terminal -> prompt -> {
            try (Progress unused = Progress.paused(console)) {
                return terminal.ask(prompt);
            }
        });
    }

    /** A shell has the terminal to itself; other commands have the process's, if it has one. */
    private static Optional<Prompter> terminal(Console console) {
        if (console.shared().isPresent()) {
            return console.shared().get().prompter();
        }
        java.io.Console terminal = System.console();
        if (terminal != null) {
            return Optional.of(prompt -> typed(terminal, prompt));
        }
        // To the JVM there is no terminal as soon as the output goes to a file; the launcher knows better.
        return Boolean.getBoolean("kv.typed") ? Optional.of(Passwords::typedUnseen) : Optional.empty();
    }

    private static String typedUnseen(String prompt) {
        try {
            return Editor.secretAtTerminal(prompt).orElseThrow(() -> CommandFailed.usage("no password was typed"));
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

    /** Another password may be on the next line. */
    private static String line(Console console) {
        console.prompt("Type the password, which will be visible:");
        try (Progress unused = Progress.paused(console)) {
            String password =
                    console.lines().next("").map(Bytes::text).orElse("").replace("\r", "");
            if (password.isEmpty()) {
                throw CommandFailed.usage("the password is empty: give it on standard input, or with --password");
            }
            return password;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the password from standard input", unreadable);
        }
    }
}
