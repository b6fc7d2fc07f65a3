package io.lockstep.jepsen.check;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;

/** Histories with the verdicts of other checkers. */
public final class PublishedHistoryFiles {
    private PublishedHistoryFiles() {}

    /** Returns a history of another project; CONTRIBUTING.md names the sources. */
    public static Path published(String name) {
        String folder = System.getenv("LOCKSTEP_VECTORS");
        assumeTrue(folder != null, "set LOCKSTEP_VECTORS to the folder of the published histories");
        return Path.of(folder, name);
    }

    /** Opens our own: 20 with at most one anomaly each, judged by Elle, and 200 random registers, by Porcupine. */
    public static FileSystem own() throws IOException {
        return FileSystems.newFileSystem(Path.of("src/test/resources/judged-histories.zip"));
    }
}
