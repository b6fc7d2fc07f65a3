package io.lockstep.cli;

import io.lockstep.cli.command.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Runs {@code kv} in this JVM. */
public record KvRun(Map<String, String> environment, Path folder) {
    public record Result(int exitCode, String out, String err) {}

    public Result run(String... words) {
        return runWithInput("", words);
    }

    public Result runWithInput(String input, String... words) {
        return run(input, new ByteArrayOutputStream(), words);
    }

    /** Runs a command whose standard output fails, like a pipe that nobody reads. */
    public Result runUnread(String... words) {
        return run(
                "",
                new ByteArrayOutputStream() {
                    @Override
                    public void flush() throws IOException {
                        throw new IOException("Broken pipe");
                    }
                },
                words);
    }

    Result run(String input, ByteArrayOutputStream out, String... words) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                folder,
                false);
        int exitCode = Kv.run(words, console);
        return new Result(
                exitCode, out.toString(StandardCharsets.ISO_8859_1), err.toString(StandardCharsets.ISO_8859_1));
    }
}
