package io.lockstep.jepsen.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Finds the git commit that is being tested. */
final class Commit {
    /** The system property in which the {@code kv} script passes its own path. */
    private static final String LAUNCHER = "kv.launcher";

    private Commit() {}

    /** Returns the output of {@code git describe}, with a + after local changes. It is empty outside a repository. */
    static String ofSources() {
        Path launcher = Path.of(System.getProperty(LAUNCHER, "kv")).toAbsolutePath();
        try {
            Process git = new ProcessBuilder(
                            "git", "-C", String.valueOf(launcher.getParent()), "describe", "--always", "--dirty=+")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return git.waitFor() == 0 ? said.strip() : "";
        } catch (IOException absent) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
