package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real etcd is started on a data directory of Lockstep. */
@Tag("full")
final class TwoStoresTest {
    @TempDir
    Path temp;

    private Path directory;

    @BeforeEach
    void runLockstep() {
        directory = temp.resolve("etcd");
        try (KvNode node = start()) {
            for (int puts = 0; puts < 3; puts++) {
                put(node);
            }
        }
    }

    /** Returns the new revision. The call waits for the node's first leader. */
    private static long put(KvNode node) {
        PutRequest request =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
        return KVGrpc.newBlockingStub(node.channel()).put(request).getHeader().getRevision();
    }

    private KvNode start() {
        return KvNode.start(NodeConfig.embedded(directory).clientUrls().build());
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "V3_7"})
    void etcd_onOurDirectory_exits(EtcdBinary.Series series) throws Exception {
        String client = "http://127.0.0.1:" + TestPortAllocator.take();
        Process etcd = new ProcessBuilder(
                        EtcdBinary.orSkip(series).toString(),
                        "--data-dir=" + directory,
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=http://127.0.0.1:" + TestPortAllocator.take())
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("etcd.log").toFile())
                .start();
        try {
            assertThat(etcd.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            etcd.destroyForcibly().waitFor();
        }

        assertThat(etcd.exitValue()).isNotZero();
        assertThat(temp.resolve("etcd.log")).content().containsPattern("member(/.touch)?: not a directory");
        start().close();
    }

    @Test
    void directory_withBothStores_isRefusedByEveryCommandUntilOneIsMovedAway() throws Exception {
        Files.delete(directory.resolve("member"));
        try (RealEtcd etcd = RealEtcd.start(temp)) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> etcd.etcdctl("", "get", "key").exitCode() == 0);
        }
        String both =
                "holds two stores, and nothing was changed: Lockstep's at revision 4 or later, and etcd's in the folder member at revision 1";
        KvRun kv = KvRun.in(temp);

        await().untilAsserted(() -> assertThatThrownBy(this::start).hasMessageContaining(both));
        for (String command : List.of("recover --yes --data-dir", "snapshot save saved.db --data-dir")) {
            KvRun.Result result = kv.run((command + " " + directory).split(" "));
            assertThat(result.exitCode()).as(command).isOne();
            assertThat(result.err()).as(command).contains(both);
        }
        BackupRestorer restorer = new BackupRestorer(
                "n", temp.resolve("new"), Map.of("n", new HostPort("127.0.0.1", 1, false)), "token", 0, false, false);
        assertThatThrownBy(() -> restorer.from(directory)).hasMessageContaining(both);

        Files.move(directory.resolve("member"), directory.resolve("etcd-member"));
        assertThat(restorer.from(directory.resolve("etcd-member")).getKeys()).isZero();
        try (KvNode node = start()) {
            assertThat(put(node)).isEqualTo(5);
        }
    }
}
