package io.lockstep.harness.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One server process, from its start to its end. Its output is appended to a log file, which later starts continue. Any
 * thread may call it.
 *
 * <p>{@code kv up} and the tests of {@code kvnode} cannot depend on this module, so they start servers with their own
 * code.
 */
public final class ServerProcess {
    private static final int LOG_TAIL_LINES = 20;
    private static final Duration KILL = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 100;
    /** Matches the user's settings. {@code ETCD_UNSUPPORTED_ARCH} is kept, because etcd needs it on some machines. */
    private static final Pattern USER_SETTING = Pattern.compile("LOCKSTEP_.*|ETCD_(?!UNSUPPORTED_ARCH).*");

    private final ProcessBuilder builder;
    private final Path log;
    private final Process process;

    private ServerProcess(ProcessBuilder builder, Path log) throws IOException {
        this.builder = builder;
        this.log = log;
        this.process = builder.start();
    }

    /**
     * Starts a server.
     *
     * @param builder the command, its folder and its environment; this method redirects the input and the output
     */
    public static ServerProcess start(ProcessBuilder builder, Path log) throws IOException {
        return new ServerProcess(
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .redirectInput(new File("/dev/null")),
                log);
    }

    /**
     * Removes the variables that the user has set for {@code kv} or for a real node. A server under test would obey
     * them, or warn that they have no effect.
     */
    public static ProcessBuilder withoutUserSettings(ProcessBuilder builder) {
        builder.environment().keySet().removeIf(USER_SETTING.asMatchPredicate());
        return builder;
    }

    /** Starts the same command again. This process must have ended. */
    public ServerProcess restart() throws IOException {
        return new ServerProcess(builder, log);
    }

    /** A check, through the server's API, of whether the server is ready. */
    public interface Readiness {
        boolean isReady() throws IOException;
    }

    /** Waits until the server is ready. Returns false if it ends before that, or takes longer than {@code timeout}. */
    public boolean awaitReady(Readiness readiness, Duration timeout) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!readiness.isReady()) {
            if (!isAlive() || System.nanoTime() - deadline > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the exit code. The process must have ended. */
    public int exitCode() {
        return process.exitValue();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Returns the ids of the process and its descendants. */
    public List<Long> pids() {
        return Stream.concat(Stream.of(handle()), process.descendants())
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Sends a signal, such as STOP or CONT, to the process and its descendants. Returns false if that fails. */
    public boolean signal(String name) {
        return isAlive() && Shell.signal(name, pids());
    }

    /** Sends SIGKILL and waits for the process to end. Returns false on timeout. */
    public boolean kill() {
        process.destroyForcibly();
        return awaitEnd(KILL);
    }

    /** Sends SIGTERM and waits for the process to end. Returns false on timeout. */
    public boolean stop(Duration timeout) {
        process.destroy();
        return awaitEnd(timeout);
    }

    private boolean awaitEnd(Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The last lines of the log. */
    public String logTail() throws IOException {
        // Read as Latin-1, because a killed process may leave half of a UTF-8 character.
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
    }
}
