package io.lockstep.node.datadir.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.embedded.DamagedTableTest;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class DamagedBackupTest {
    @Test
    void backup_withCorrectChecksumsOverADamagedTable_isRefusedByStatusAndRestore(@TempDir Path temp)
            throws IOException {
        Path file = temp.resolve("backup.db");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            DamagedTableTest.fill(cluster.channel(0));
            BackupRestorerTest.save(cluster.channel(0), file);
        }
        assertThat(BackupSummary.of(file, ReadProgressListener.NONE).keys()).isEqualTo(10);
        Path files = Files.createDirectory(temp.resolve("files"));
        BackupManifest manifest = BackupReader.unpack(file, files, false, ReadProgressListener.NONE)
                .manifest();
        DamagedTableTest.flip(files);
        try (OutputStream out = Files.newOutputStream(file)) {
            CheckpointBackup.write(files, manifest, out);
        }

        assertThatThrownBy(() -> BackupSummary.of(file, ReadProgressListener.NONE))
                .hasMessageContainingAll("was made from a damaged disk", ".sst");
        Path target = temp.resolve("restored");
        Map<String, HostPort> members = Map.of("n1", new HostPort("127.0.0.1", 2380, false));
        assertThatThrownBy(() -> new BackupRestorer("n1", target, members, "token", 0, false, true).from(file))
                .hasMessageContainingAll("was made from a damaged disk", ".sst");
        assertThat(target.toFile().list()).isNullOrEmpty();
    }
}
