package io.lockstep.cli.command;

import io.lockstep.cli.input.ScriptLineReader;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.output.OutputBuffer;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A command's streams, environment and working folder. It is passed in, so that tests can run commands in the test's
 * JVM.
 *
 * @param lines the same input as {@code in}, for a command that reads text
 * @param colour whether both output streams go to a terminal, and colour is allowed
 * @param terminal whether standard output is a terminal, so that control characters must be escaped
 * @param shared the session of the enclosing {@code kv shell}, if there is one
 */
public record Console(
        InputStream in,
        ScriptLineReader lines,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path folder,
        boolean colour,
        boolean terminal,
        Optional<ShellSession> shared) {

    /** Creates the console of a command that runs outside a shell. */
    public Console(
            InputStream in,
            PrintStream out,
            PrintStream err,
            Map<String, String> environment,
            Path folder,
            boolean colour) {
        this(in, new ScriptLineReader(in), out, err, environment, folder, colour, colour, Optional.empty());
    }

    /** Returns this process's console. The launcher reports which streams are terminals, since the JVM can't tell. */
    public static Console ofProcess() {
        boolean colour = Boolean.getBoolean("kv.terminal") && System.getenv("NO_COLOR") == null;
        String folder = System.getProperty("kv.folder", "");
        return new Console(
                System.in,
                new ScriptLineReader(System.in),
                System.out,
                System.err,
                System.getenv(),
                Path.of(folder).toAbsolutePath(),
                colour,
                Boolean.getBoolean("kv.shown"),
                Optional.empty());
    }

    /** Returns a copy of this console for the commands of a shell. */
    public Console within(ShellSession shell, InputStream input) {
        return new Console(
                input,
                new ScriptLineReader(input),
                out,
                err,
                environment,
                folder,
                colour,
                terminal,
                Optional.of(shell));
    }

    /** Whether the image's {@code etcdctl} has started this process. */
    public boolean isEtcdctl() {
        return "etcdctl".equals(environment.get("KV_ENTRY_POINT"));
    }

    /** Returns the value of the first of these variables that is set and not empty. */
    public Optional<String> environment(String... names) {
        for (String name : names) {
            String value = environment.get(name);
            if (value != null && !value.isEmpty()) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    /** Resolves a path from the user against the working folder. */
    public Path resolve(String path) {
        return folder.resolve(path).normalize();
    }

    /** Prints a one-line error on standard error. */
    public void error(String line) {
        err.println((colour ? "\u001b[31mkv:\u001b[0m " : "kv: ") + ControlCharEscaper.line(line.replace('\n', ' ')));
    }

    /** Prints a line that is not part of the result on standard error. */
    public void note(String line) {
        err.println(ControlCharEscaper.line(line));
        err.flush();
    }

    /** Whether a person types the input. */
    public boolean isInteractive() {
        return shared.isPresent() ? shared.get().prompter().isPresent() : Boolean.getBoolean("kv.typed");
    }

    /** Prints what input the command expects, but only if a person types it. */
    public void prompt(String line) {
        if (isInteractive()) {
            note(line);
        }
    }

    /** Prints a line on standard output immediately. */
    public void printLine(String line) {
        out.println(line);
        out.flush();
    }

    /** Returns an empty buffer for the command's result. */
    public OutputBuffer buffer() {
        return new OutputBuffer(terminal);
    }

    public String good(String text) {
        return colour ? "\u001b[32m" + text + "\u001b[0m" : text;
    }

    public String bad(String text) {
        return colour ? "\u001b[31m" + text + "\u001b[0m" : text;
    }
}
