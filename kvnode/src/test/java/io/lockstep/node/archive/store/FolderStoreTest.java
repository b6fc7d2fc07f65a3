package io.lockstep.node.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.tls.LogLines;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FolderStoreTest {
    private static final String CHAIN = "20270101T000000.000Z-1-00000001";
    private static final String NAME = CHAIN + "/run/1.segment";

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"0700, 0700", "0705, 0700", "0755, 0700", "0777, 0700", "0750, 0750", "02770, 0770", "02777, 0770"})
    void put_inAnExistingFolder_givesAccessOnlyToAGroupThatItIsSharedWith(int mode, int allowed) throws IOException {
        int byUmask = PosixFiles.mode(Files.createDirectory(root.resolve("probe")));
        Files.setAttribute(root, "unix:mode", mode);

        new FolderStore(root, true).put(NAME, new byte[1]);

        assertThat(PosixFiles.mode(root)).isEqualTo(mode);
        assertThat(PosixFiles.mode(root.resolve(CHAIN)) & 0777).isEqualTo(allowed & byUmask);
        assertThat(PosixFiles.mode(root.resolve(NAME))).isEqualTo(allowed & byUmask & 0660);
    }

    @Test
    void chain_thatAnOlderReleaseLeftOpen_isNamedOnceWithAdviceThatWorks() throws Exception {
        Files.setAttribute(root, "unix:mode", 0755);
        Files.setAttribute(Files.createDirectory(root.resolve(CHAIN)), "unix:mode", 0755);

        List<String> warnings = warningsOfTwoPuts();

        assertThat(warnings).singleElement().asString().contains(root + " is open to other users");
        String advice = warnings.get(0).substring(warnings.get(0).indexOf("chmod"));
        assertThat(new ProcessBuilder("sh", "-c", advice).start().waitFor()).isZero();
        assertThat(warningsOfTwoPuts()).isEmpty();
    }

    private List<String> warningsOfTwoPuts() throws IOException {
        try (LogLines log = new LogLines(FolderStore.class)) {
            FolderStore store = new FolderStore(root, true);
            store.put(NAME, new byte[1]);
            store.put(NAME, new byte[1]);
            return log.warnings();
        }
    }
}
