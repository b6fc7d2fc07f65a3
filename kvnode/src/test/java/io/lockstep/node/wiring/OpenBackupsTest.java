package io.lockstep.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.identity.NodeIdentity;
import io.lockstep.node.raft.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenBackupsTest {
    @TempDir
    Path data;

    @Test
    void open_failsAfterTheCheckpoint_leavesNothingAndFreesItsPlace() throws IOException {
        OpenBackups backups =
                new OpenBackups(data, new NodeIdentity(1, 2, new PeerAddress("host", 1, 0), List.of()), checkpoint -> {
                    assertThat(checkpoint.resolve("files").toFile().mkdirs()).isTrue();
                    throw new IllegalStateException("the keys can't be counted");
                });

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> backups.open(true).join()).hasRootCauseMessage("the keys can't be counted");
        }

        assertThat(data.resolve("backup")).isEmptyDirectory();
    }
}
