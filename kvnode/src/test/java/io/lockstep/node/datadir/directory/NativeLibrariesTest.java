package io.lockstep.node.datadir.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
    private static final String NETTYS = "io.netty.native.workdir";

    /** Exists on every Linux, and nobody may write there, root neither: as a read-only /tmp. */
    private static final Path READ_ONLY = Path.of("/proc");

    @TempDir
    Path directory;

    @AfterEach
    void forgetFolder() {
        System.clearProperty(NETTYS);
    }

    @Test
    void temporaryFolderThatCantHoldPrograms_isReplacedByTheDataDirectory() throws IOException {
        NativeLibraries.load(directory, READ_ONLY);
        Path own = directory.resolve("native");
        assertThat(System.getProperty(NETTYS)).isEqualTo(own.toString());
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void temporaryFolderThatWorks_isLeftToTheLibraries() throws IOException {
        Files.createDirectories(directory.resolve("native/of-a-killed-node"));
        NativeLibraries.load(directory, Files.createDirectory(directory.resolve("tmp")));
        assertThat(System.getProperty(NETTYS)).isNull();
        assertThat(directory.resolve("native")).doesNotExist();
    }

    @Test
    void noFolderAtAll_isOneLineThatSaysWhatToSet() {
        assertThatThrownBy(() -> NativeLibraries.load(READ_ONLY, READ_ONLY))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("both /proc and /proc are read-only or mounted noexec")
                .hasMessageContaining("JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR")
                .hasMessageNotContaining("\n");
    }
}
