package io.lockstep.cli.shell;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.PasswordReader.Prompter;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.input.LineEditor;
import io.lockstep.cli.input.LineSource;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "shell",
        description = "Starts an interactive prompt for all commands, with completion and history.",
        footer = {
            "",
            "Type commands without \"kv\", and quote words as in a Unix shell. The commands share one connection, and"
                    + " the options given here apply to all of them. Tab completes commands, options and keys. Ctrl-C"
                    + " interrupts the running command; Ctrl-D or exit leaves the shell. Without a terminal, commands are"
                    + " read from standard input. Such a script ends at the first command that fails, with that"
                    + " command's exit code.",
            "",
            "Examples:",
            "  kv shell",
            "  kv shell --user root                   asks for the password once",
            "  kv shell < commands.txt                runs a script"
        })
final class ShellCommand implements Callable<Integer> {
    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    private final Console console;
    private final @Nullable Terminal given;

    ShellCommand(Console console) {
        this(console, null);
    }

    /** @param terminal replaces the process's terminal, for tests */
    ShellCommand(Console console, @Nullable Terminal terminal) {
        this.console = console;
        this.given = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (console.shared().isPresent()) {
            throw CommandFailed.usage("this is a shell already");
        }
        if (given == null && System.console() == null) {
            return script();
        }
        Terminal terminal = given == null ? LineEditor.systemTerminal() : given;
        KeptCompletions completions = new KeptCompletions();
        try (LineEditor editor = new LineEditor(
                terminal,
                partial -> completions.of(partial),
                history(),
                line -> !PasswordDetector.mayContainPassword(line))) {
            Prompter prompter = prompt -> editor.secret(prompt)
                    .filter(password -> !password.isEmpty())
                    .map(RawArgumentBytes::text)
                    .orElseThrow(() -> CommandFailed.usage("no password was typed"));
            try (ShellSession shared = shared(Optional.of(prompter))) {
                Console inner = console.within(shared, editor.input());
                completions.now = new Completions(inner, shared);
                return new Shell(editor, inner, shared, Optional.of(editor)).run();
            }
        }
    }

    /**
     * The reference is set later, to break a cycle: the completions need the shell's console, which needs the editor,
     * which needs the completions.
     */
    private static final class KeptCompletions {
        private @Nullable Completions now;

        LineEditor.Completions of(LineEditor.PartialLine partial) {
            Completions completions = now;
            return completions == null ? LineEditor.Completions.NONE : completions.of(partial);
        }
    }

    private int script() throws IOException {
        LineSource lines = console.lines();
        try (ShellSession shared = shared(Optional.empty())) {
            return new Shell(lines, console.within(shared, lines.input()), shared, Optional.empty()).run();
        }
    }

    /** Creates the session. A missing password is asked for now, so that no later command has to ask. */
    private ShellSession shared(Optional<Prompter> prompter) {
        ShellSession shared = new ShellSession(connection, prompter);
        Console asking = console.within(shared, console.in());
        connection.logInUser(console).filter(who -> who.given().isEmpty()).ifPresent(who -> {
            connection.user = RawArgumentBytes.ofText(who.name());
            connection.password = RawArgumentBytes.ofText(who.password(asking, true));
        });
        return shared;
    }

    private Path history() {
        return console.environment("XDG_STATE_HOME")
                .map(Path::of)
                .filter(Path::isAbsolute)
                .or(() -> console.environment("HOME").map(home -> Path.of(home, ".local", "state")))
                .orElse(console.folder())
                .resolve("lockstep")
                .resolve("kv-history");
    }
}
