package io.lockstep.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What a run leaves behind. Under sudo it goes to the user who called that, when this process ends or is interrupted: the next
 * run may be without sudo.
 */
public final class KeptFiles {
    private KeptFiles() {}

    /** Makes a folder, with its parents, for a run to keep files in. */
    public static Path folder(Path folder) throws IOException {
        Path made = folder.toAbsolutePath();
        for (Path parent = made.getParent(); parent != null && !Files.exists(parent); parent = parent.getParent()) {
            made = parent;
        }
        if (!Files.exists(made)) {
            handOver(made);
        }
        return Files.createDirectories(folder);
    }

    /** A file, or a folder with all that is in it, that this run makes in a folder that may be the user's own. */
    public static void handOver(Path made) {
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
