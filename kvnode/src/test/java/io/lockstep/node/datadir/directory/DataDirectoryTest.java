package io.lockstep.node.datadir.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.config.ConfigException;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    Path temp;

    /** The kernel drops a process's lock when the process closes the file, whoever in it does. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void secondNodeOfTheProcess_refused_leavesTheFolderLocked() throws Exception {
        Path folder = temp.resolve("data");
        Path link = Files.createSymbolicLink(temp.resolve("link"), folder);
        try (DataDirectory held = DataDirectory.open(folder)) {
            for (Path name : new Path[] {folder, link}) {
                assertThatThrownBy(() -> DataDirectory.open(name))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining("is in use by process "
                                + ProcessHandle.current().pid());
            }
            assertThat(locksOnDisk()).anyMatch(lock -> lock.contains(":" + inode(held.path()) + " "));
        }
        DataDirectory.open(folder).close();
    }

    @Test
    void raftFolder_onADiskOfItsOwn_isClosedToOthers() throws IOException {
        Path disk = Files.setAttribute(Files.createDirectory(temp.resolve("disk")), "unix:mode", 0755);
        Path folder = Files.createDirectory(temp.resolve("data"));
        Files.createSymbolicLink(folder.resolve("raft"), disk);

        DataDirectory.create(folder);

        assertThat(PosixFiles.mode(disk)).isEqualTo(0750);
    }

    /** What the kernel keeps other processes from. */
    private static List<String> locksOnDisk() throws IOException {
        return Files.readAllLines(Path.of("/proc/locks"));
    }

    private static Object inode(Path folder) {
        try {
            return Files.getAttribute(folder.resolve("LOCK"), "unix:ino");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
