package io.lockstep.node.datadir.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.NamedNodes;
import io.lockstep.node.base.layout.EtcdGuardFile;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens if etcd, or a script for it, meets a data directory of Lockstep. */
@Tag("full")
final class EtcdGuardTest {
    @TempDir
    Path folder;

    private Path used(String name) {
        Path directory = folder.resolve(name);
        try (KvNode node = start(directory)) {
            NamedNodes.served(() -> KVGrpc.newBlockingStub(node.channel()).put(NamedNodes.put("key")));
        }
        return directory;
    }

    private static KvNode start(Path directory) {
        return KvNode.start(NodeConfig.embedded(directory).clientUrls().build());
    }

    private Path restored(Path source) throws IOException {
        Path backup = folder.resolve("backup.db");
        try (OfflineMemberState member = OfflineMemberState.read(source, folder);
                OutputStream out = Files.newOutputStream(backup)) {
            member.writeTo(out);
        }
        Path directory = folder.resolve("restored");
        new BackupRestorer("n", directory, Map.of("n", new HostPort("127.0.0.1", 1, false)), "token", 0, false, false)
                .from(backup);
        return directory;
    }

    @Test
    void guard_deletedToWipeTheMember_returnsWithTheKeys() throws IOException {
        Path directory = used("n");
        assertThat(directory.resolve("member")).content().contains("--format etcd");
        Files.delete(directory.resolve("member"));

        try (KvNode node = start(directory)) {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .build();
            assertThat(NamedNodes.served(
                                    () -> KVGrpc.newBlockingStub(node.channel()).range(request))
                            .getCount())
                    .isOne();
        }

        assertThat(directory.resolve("member")).isRegularFile();
    }

    @Test
    void guard_copiedAsIfItWereTheData_isRefused() throws IOException {
        Path empty = Files.createDirectory(folder.resolve("empty"));

        Files.copy(used("n").resolve("member"), empty.resolve("member"));

        assertThatThrownBy(() -> start(empty)).hasMessageContaining("\"member\" of another directory");
    }

    @Test
    void guard_ofARestoredDirectoryThatAnOlderReleaseHasRun_isAccepted() throws IOException {
        Path restored = restored(used("n"));

        Files.writeString(restored.resolve("FORMAT"), "product-version=0.7.0\n");

        assertThat(new EtcdGuardFile(restored).isStray()).isFalse();
    }

    @Test
    void guard_ofARestoredDirectoryMovedOverOldData_isRefused() throws IOException {
        Path old = used("n");
        Path restored = restored(old);
        start(restored).close();
        DurableFiles.delete(restored);

        Files.move(restored(old).resolve("member"), old.resolve("member"), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(() -> start(old)).hasMessageContaining("\"member\" of another directory");
    }
}
