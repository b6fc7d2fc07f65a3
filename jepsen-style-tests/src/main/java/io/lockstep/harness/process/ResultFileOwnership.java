package io.lockstep.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Sets the owner of the files that a run leaves behind. Under sudo, they are given to the calling user when this
 * process ends or is interrupted, because the next run may be without sudo.
 */
public final class ResultFileOwnership {
    private ResultFileOwnership() {}

    /** Creates a folder for the results of a run, with its parents. */
    public static Path folder(Path folder) throws IOException {
        Path made = folder.toAbsolutePath();
        for (Path parent = made.getParent(); parent != null && !Files.exists(parent); parent = parent.getParent()) {
            made = parent;
        }
        if (!Files.exists(made)) {
            chownAtExit(made);
        }
        return Files.createDirectories(folder);
    }

    /** Gives a file or a whole folder to the user who called sudo, when this process ends. */
    public static void chownAtExit(Path made) {
        owner(System.getenv())
                .ifPresent(owner -> Runtime.getRuntime()
                        .addShutdownHook(new Thread(
                                () -> Shell.attempt("chown", "-hR", owner, made.toString()), "jepsen-hand-over")));
    }

    static Optional<String> owner(Map<String, String> environment) {
        String user = environment.getOrDefault("SUDO_UID", "");
        return UserNamespace.isRoot() && user.matches("[1-9]\\d*")
                ? Optional.of(user + ":" + environment.getOrDefault("SUDO_GID", ""))
                : Optional.empty();
    }
}
