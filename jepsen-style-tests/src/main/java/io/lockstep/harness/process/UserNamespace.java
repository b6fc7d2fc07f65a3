package io.lockstep.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Lets users other than root run fault tests, by running the same program again inside a user namespace with its own
 * network and mounts. There it can create network namespaces, drop packets and stop processes. Only disk faults need
 * the real root. Where user namespaces are forbidden, the tests use relays instead.
 */
public final class UserNamespace {
    private static final String INSIDE = "LOCKSTEP_USER_NAMESPACE";
    private static final List<String> ENTER = List.of("unshare", "--user", "--map-root-user", "--net", "--mount");

    private UserNamespace() {}

    /**
     * Runs this program again in a user namespace, if that is needed and possible. Call it before anything that needs
     * root.
     *
     * @return the exit code of the inner program, or empty if the caller should continue in this process
     */
    public static OptionalInt runAgain() throws IOException {
        if (System.getenv(INSIDE) != null) {
            // ip needs a writable /run for the names of network namespaces, and the new loopback is still down.
            Shell.must("mount", "-t", "tmpfs", "tmpfs", "/run");
            Shell.must("ip", "link", "set", "lo", "up");
            return OptionalInt.empty();
        }
        int user = user();
        if (user == 0 || !canEnter()) {
            return OptionalInt.empty();
        }
        Tool.require(Tool.of(List.of()));
        List<String> command = new ArrayList<>(ENTER);
        command.addAll(List.of(Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.UTF_8)
                .split("\0")));
        ProcessBuilder again = Shell.process(command).inheritIO();
        again.environment().put(INSIDE, String.valueOf(user));
        try {
            return OptionalInt.of(again.start().waitFor());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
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
