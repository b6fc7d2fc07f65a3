package io.lockstep.cli.command;

import io.lockstep.cli.input.Script;
import io.lockstep.cli.output.Shown;
import io.lockstep.cli.output.Text;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What surrounds a command: its streams, environment and folder. Passed in, so that tests run commands in their own JVM.
 *
 * @param lines the same input as {@code in}, for a command that reads text
 * @param colour whether output and errors both go to a terminal that wants colour
 * @param terminal whether output goes to a terminal, which would obey the codes in other people's texts
 * @param shared what a command that runs in a shell has in common with the others there
 */
public record Console(
        InputStream in,
        Script lines,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path folder,
        boolean colour,
        boolean terminal,
        Optional<ShellSession> shared) {

    /** Of a command that runs by itself. */
    public Console(
            InputStream in,
            PrintStream out,
            PrintStream err,
            Map<String, String> environment,
            Path folder,
            boolean colour) {
        this(in, new Script(in), out, err, environment, folder, colour, colour, Optional.empty());
    }

    /** The process's own; the launcher says whether there is a terminal, since the JVM cannot tell for one stream. */
    public static Console ofProcess() {
        boolean colour = Boolean.getBoolean("kv.terminal") && System.getenv("NO_COLOR") == null;
        String folder = System.getProperty("kv.folder", "");
        return new Console(
                System.in,
                new Script(System.in),
                System.out,
                System.err,
                System.getenv(),
                Path.of(folder).toAbsolutePath(),
                colour,
                Boolean.getBoolean("kv.shown"),
                Optional.empty());
    }

    /** The same inside of a shell. */
    public Console within(ShellSession shell, InputStream input) {
        return new Console(
                input, new Script(input), out, err, environment, folder, colour, terminal, Optional.of(shell));
    }

    /** The first of these variables that is set and not empty. */
    public Optional<String> environment(String... names) {
        for (String name : names) {
            String value = environment.get(name);
            if (value != null && !value.isEmpty()) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    /** A path that the user gave, seen from where the user is. */
    public Path resolve(String path) {
        return folder.resolve(path).normalize();
    }

    /** One line about what went wrong. */
    public void error(String line) {
        err.println((colour ? "\u001b[31mkv:\u001b[0m " : "kv: ") + Shown.line(line.replace('\n', ' ')));
    }

    /** One line beside the answer. */
    public void note(String line) {
        err.println(Shown.line(line));
        err.flush();
    }

    /** Whether a person types the input. */
    public boolean isTyped() {
        return shared.isPresent() ? shared.get().prompter().isPresent() : Boolean.getBoolean("kv.typed");
    }

    /** Tells a person at a terminal what the command waits for. */
    public void prompt(String line) {
        if (isTyped()) {
            note(line);
        }
    }

    /** One line about what goes on. */
    public void say(String line) {
        out.println(line);
        out.flush();
    }

    /** For what a command answers. */
    public Text text() {
        return new Text(terminal);
    }

    public String good(String text) {
        return colour ? "\u001b[32m" + text + "\u001b[0m" : text;
    }

    public String bad(String text) {
        return colour ? "\u001b[31m" + text + "\u001b[0m" : text;
    }
}
