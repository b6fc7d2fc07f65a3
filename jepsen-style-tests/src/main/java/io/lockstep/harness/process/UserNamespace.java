package io.lockstep.harness.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Lets users other than root run fault tests, by running the same program again inside a user namespace with its own
 * network and mounts. There it can create network namespaces, drop packets and stop processes. Only disk faults need
 * the real root. Where user namespaces are forbidden, or a program is missing, the tests
 * use relays instead.
 */
public final class UserNamespace {
    private static final String INSIDE = "LOCKSTEP_USER_NAMESPACE";
    private static final List<String> ENTER = List.of("unshare", "--user", "--map-root-user", "--net", "--mount");
    private static final Duration CLEANUP = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private UserNamespace() {}

    /**
     * Runs this program again in a user namespace, if that is needed and possible. Call it before anything that needs
     * root.
     *
     * @return the exit code of the inner program, or empty if the caller should continue in this process
     */
    public static OptionalInt runAgain() throws IOException {
        requireLinux();
        if (System.getenv(INSIDE) != null) {
            new ThreadPerTaskExecutor().execute(UserNamespace::exitWithOuterProgram);
            // ip needs a writable /run for the names of network namespaces, and the new loopback is still down.
            Shell.run("mount", "-t", "tmpfs", "tmpfs", "/run");
            Shell.run("ip", "link", "set", "lo", "up");
            return OptionalInt.empty();
        }
        int user = user();
        if (user == 0 || !hasPrograms() || !canEnter()) {
            return OptionalInt.empty();
        }
        List<String> command = new ArrayList<>(ENTER);
        command.addAll(List.of(Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.UTF_8)
                .split("\0")));
        ProcessBuilder again = Shell.process(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        again.environment().put(INSIDE, String.valueOf(user));
        Process inner = again.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(inner), "jepsen-stop-inner"));
        try {
            return OptionalInt.of(inner.waitFor());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    public static void requireLinux() throws IOException {
        if (!Files.exists(Path.of("/proc/self"))) {
            throw new IOException("fault tests need Linux, not " + System.getProperty("os.name")
                    + ": use \"kv tour\" to see a partition here");
        }
    }

    /** Passes a signal on, and waits until the inner program has cleaned up. */
    private static void stop(Process inner) {
        inner.destroy();
        Wait.until(CLEANUP, POLL_MILLIS, () -> !inner.isAlive());
    }

    /** Exits when standard input ends. It is a pipe from the outer program, so it ends even if that one is killed. */
    private static void exitWithOuterProgram() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException broken) {
            // Treat a broken pipe like the end of the input.
        }
        Runtime.getRuntime().exit(1);
    }

    /** Returns whether this process can give each node a network namespace. */
    public static boolean canBuildHosts() {
        return isRoot() && hasPrograms();
    }

    private static boolean hasPrograms() {
        return RequiredProgram.of(List.of()).stream().noneMatch(RequiredProgram::isMissing);
    }

    private static boolean canEnter() {
        List<String> trial = new ArrayList<>(ENTER);
        trial.add("true");
        return Shell.attempt(trial.toArray(String[]::new)).ok();
    }

    private static int user() {
        try {
            return (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether this process is root, perhaps only in a user namespace, and so can create network namespaces. */
    public static boolean isRoot() {
        return user() == 0;
    }

    /** Returns a suffix that keeps the files of different users apart. It is empty for the real root. */
    public static String suffix() {
        String inside = System.getenv(INSIDE);
        int user = inside == null ? user() : Integer.parseInt(inside);
        return user == 0 ? "" : "-" + user;
    }
}
