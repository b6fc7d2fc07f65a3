package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.input.ScriptLineReader;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Runs {@code kv} in this JVM. */
public record KvRun(Map<String, String> environment, Path folder) {
    public record Result(int exitCode, String out, String err) {}

    /** Runs in this folder, without environment variables. */
    public static KvRun in(Path folder) {
        return new KvRun(Map.of(), folder);
    }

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
        int exitCode = Kv.run(words, console(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, false));
        return new Result(exitCode, out.toString(ISO_8859_1), err.toString(ISO_8859_1));
    }

    /**
     * Runs a command, and decodes its output as UTF-8. The other methods return one character for each byte.
     *
     * @param terminal whether standard output is a terminal; it has no colour
     */
    public Result runAsText(InputStream in, boolean terminal, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = Kv.run(words, console(in, out, err, terminal));
        return new Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    /** Returns a console that has no input and discards its output, for a test of a part of a command. */
    public Console console() {
        return console(OutputStream.nullOutputStream());
    }

    /** Returns a console that has no input, and writes standard output and standard error to one stream. */
    public Console console(OutputStream both) {
        return console(InputStream.nullInputStream(), both);
    }

    public Console console(InputStream in, OutputStream both) {
        return console(in, both, both, false);
    }

    private Console console(InputStream in, OutputStream out, OutputStream err, boolean terminal) {
        return new Console(
                in,
                new ScriptLineReader(in),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                environment,
                folder,
                false,
                terminal,
                Optional.empty());
    }
}
