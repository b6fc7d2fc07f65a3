package io.lockstep.jepsen.check;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Objects;

/** Histories with the verdicts of other checkers. */
public final class PublishedHistoryFiles {
    /** The tag of the tests that read other projects' histories. Maven runs them if LOCKSTEP_VECTORS is set. */
    public static final String PUBLISHED = "published";

    private PublishedHistoryFiles() {}

    /** Returns a history of another project; CONTRIBUTING.md names the sources. */
    public static Path published(String name) {
        String folder = System.getenv("LOCKSTEP_VECTORS");
        return Path.of(Objects.requireNonNull(folder, "set LOCKSTEP_VECTORS to the folder of the histories"), name);
    }

    /** Opens our own: 20 with at most one anomaly each, judged by Elle, and 200 random registers, by Porcupine. */
    public static FileSystem own() throws IOException {
        return FileSystems.newFileSystem(Path.of("src/test/resources/judged-histories.zip"));
    }
}
