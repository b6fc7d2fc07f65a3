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
 * Who is not root runs the same program once more where he is: in a user namespace, with a network and mounts of his own. There
 * hosts can be built, packets dropped and processes stopped as usual. Only disks that can lose power are root's alone. Where user
 * namespaces are forbidden too, relays take the place of hosts.
 */
public final class UserNamespace {
    private static final String INSIDE = "LOCKSTEP_USER_NAMESPACE";
    private static final List<String> ENTER = List.of("unshare", "--user", "--map-root-user", "--net", "--mount");

    private UserNamespace() {}

    /**
     * Call before anything that needs root.
     *
     * @return how the program ended inside; empty: go on here
     */
    public static OptionalInt runAgain() throws IOException {
        if (System.getenv(INSIDE) != null) {
            // For the names of network namespaces; the one of this program has no loopback yet.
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

    /** Whether hosts can be built by this process. */
    public static boolean isRoot() {
        return user() == 0;
    }

    /** Sets apart what belongs to a user who is not root; empty for root. */
    public static String suffix() {
        String inside = System.getenv(INSIDE);
        int user = inside == null ? user() : Integer.parseInt(inside);
        return user == 0 ? "" : "-" + user;
    }
}
