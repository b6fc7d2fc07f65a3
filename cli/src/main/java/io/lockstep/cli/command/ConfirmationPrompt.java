package io.lockstep.cli.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

/** Asks for confirmation before an action that can't be undone. */
public final class ConfirmationPrompt {
    private ConfirmationPrompt() {}

    /** Returns whether the user answered yes. Without a terminal it returns true, so that scripts are not asked. */
    public static boolean confirm(String question, Console console) {
        if (!console.isInteractive()) {
            return true;
        }
        console.err().print(question + " [y/N] ");
        console.err().flush();
        try (ProgressIndicator _ = ProgressIndicator.paused(console)) {
            String response = console.lines().next("").orElse("").strip().toLowerCase(Locale.ROOT);
            return response.equals("y") || response.equals("yes");
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the answer", unreadable);
        }
    }
}
