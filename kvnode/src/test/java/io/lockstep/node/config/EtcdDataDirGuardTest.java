package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EtcdDataDirGuardTest {
    @TempDir
    Path directory;

    private void file(String name, long millis) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setLastModifiedTime(Files.write(file, new byte[0]), FileTime.fromMillis(millis));
    }

    @Test
    void refuse_etcdHasRunSinceTheRestore_advisesAnotherOne() throws IOException {
        file("member/wal/0.wal", 1_000);
        file("lockstep/RESTORED", 2_000);
        assertThatThrownBy(() -> EtcdDataDirGuard.refuse(directory)).hasMessageEndingWith("make that the --data-dir");

        file("member/wal/0.wal", 3_000);

        assertThatThrownBy(() -> EtcdDataDirGuard.refuse(directory)).hasMessageContaining("etcd has run since");
    }

    @Test
    void refuse_memberDirectoryWithASpaceInItsPath_advisesARecoveryOfTheWholeDirectory() throws IOException {
        file("my etcd/member/snap/db", 1_000);

        assertThatThrownBy(() -> EtcdDataDirGuard.refuse(directory.resolve("my etcd/member")))
                .hasMessageContaining("\"kv recover --data-dir '" + directory.resolve("my etcd") + "'\"");
    }
}
