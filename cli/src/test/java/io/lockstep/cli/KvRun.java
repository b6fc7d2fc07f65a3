package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.Console;
import io.lockstep.node.embedded.EmbeddedCluster;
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

    /** Sends commands to the cluster's first member, with a timeout that is long enough for a busy machine. */
    static KvRun at(EmbeddedCluster site, Path folder) {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", site.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "30s"), folder);
    }

    /** Runs a command whose words are separated by spaces. */
    Result runLine(String line) {
        return run(line.split(" "));
    }

    /** Runs a line that must succeed, and returns its standard output and standard error. */
    String done(String line) {
        Result result = runLine(line);
        assertThat(result.exitCode()).as(line + ": " + result.err()).isZero();
        return result.out() + result.err();
    }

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
