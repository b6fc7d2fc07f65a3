package io.lockstep.harness.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One run of a server in its own process. Its output is appended to a log, which later runs continue. Any thread.
 *
 * <p>Two others start servers themselves. The nodes of {@code kv up} outlive the command that starts them, so it knows them by
 * a file with their pid; and it is installed without these tests. The tests of {@code kvnode} cannot see this module, which
 * depends on theirs.
 */
public final class ServerProcess {
    private static final int LOG_TAIL_LINES = 20;
    private static final Duration KILL = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 100;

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
     * @param builder with the command, its folder and its environment; where input and output go is decided here
     */
    public static ServerProcess start(ProcessBuilder builder, Path log) throws IOException {
        return new ServerProcess(
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .redirectInput(new File("/dev/null")),
                log);
    }

    /** The next run of the same command. This one must have ended. */
    public ServerProcess restart() throws IOException {
        return new ServerProcess(builder, log);
    }

    /** Whether a server is ready, asked through its API. */
    public interface Readiness {
        boolean isReady() throws IOException;
    }

    /** Waits until the server is ready. Returns false if it ends before that, or takes longer than {@code patience}. */
    public boolean awaitReady(Readiness readiness, Duration patience) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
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

    /** Of a process that has ended. */
    public int exitCode() {
        return process.exitValue();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Sends SIGKILL at once, and waits for the end. Returns false if it does not come. */
    public boolean kill() {
        process.destroyForcibly();
        return awaitEnd(KILL);
    }

    /** Sends SIGTERM, as service managers do, and waits for the end. Returns false if it does not come. */
    public boolean stop(Duration patience) {
        process.destroy();
        return awaitEnd(patience);
    }

    private boolean awaitEnd(Duration patience) {
        try {
            return process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The last lines of the log. */
    public String logTail() throws IOException {
        // Not as UTF-8: a killed process may leave half a character.
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
    }
}
