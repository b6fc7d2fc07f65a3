package io.lockstep.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs short commands, with a deadline for each. */
public final class Shell {
    private static final long TIMEOUT_SECONDS = 20;

    private Shell() {}

    /** @param output standard output and standard error */
    public record Result(int exitCode, String output) {
        public boolean ok() {
            return exitCode == 0;
        }
    }

    /** Runs a command and returns its output. If the exit code is not 0, throws with the command and its output. */
    public static String run(String... command) {
        return runWithInput("", command);
    }

    public static String runWithInput(String input, String... command) {
        Result result = tryWithInput(input, command);
        if (!result.ok()) {
            throw new IllegalStateException(
                    String.join(" ", command) + " ended with " + result.exitCode() + ": " + result.output());
        }
        return result.output();
    }

    public static Result attempt(String... command) {
        return tryWithInput("", command);
    }

    /** Sends a signal, such as STOP or CONT. Returns false if one of the processes did not get it. */
    static boolean signal(String name, List<Long> pids) {
        // Use the shell's built-in kill, because the program of that name is not installed everywhere.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -" + name + " \"$@\"", "kill"));
        pids.forEach(pid -> command.add(String.valueOf(pid)));
        return attempt(command.toArray(String[]::new)).ok();
    }

    /** Prepares a command, with the system folders such as /usr/sbin added to its PATH. */
    public static ProcessBuilder process(List<String> command) {
        List<String> located = new ArrayList<>(command);
        located.set(0, RequiredProgram.locate(command.get(0)));
        ProcessBuilder builder = new ProcessBuilder(located);
        builder.environment().put("PATH", RequiredProgram.PATH);
        return builder;
    }

    private static Result tryWithInput(String input, String... command) {
        try {
            Process process =
                    process(List.of(command)).redirectErrorStream(true).start();
            try (OutputStream stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(StandardCharsets.UTF_8));
            }
            CompletableFuture<String> output =
                    CompletableFuture.supplyAsync(() -> readAll(process.getInputStream()), new ThreadPerTaskExecutor());
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return new Result(-1, "timed out after " + TIMEOUT_SECONDS + " s");
            }
            return new Result(process.exitValue(), output.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (IOException e) {
            return new Result(127, String.valueOf(e.getMessage()));
        } catch (ExecutionException | TimeoutException e) {
            return new Result(-1, "its output could not be read: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted in " + String.join(" ", command), e);
        }
    }

    private static String readAll(InputStream stream) {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
