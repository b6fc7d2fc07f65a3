package io.lockstep.node.datadir.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the program as a process, because it depends on the working directory and on variables. */
@Tag("full")
final class EtcdutlCommandTest {
    @TempDir
    static Path folder;

    private static String hash;

    @BeforeAll
    static void saveABackup() throws IOException {
        try (KvNode node = start()) {
            ByteString key = ByteString.copyFromUtf8("a");
            assertThat(KVGrpc.newBlockingStub(node.channel())
                            .put(PutRequest.newBuilder().setKey(key).build())
                            .getHeader()
                            .getRevision())
                    .isEqualTo(2);
            hash = hashOf(node);
            BackupRestorerTest.save(node.channel(), folder.resolve("saved.db"));
        }
    }

    private static KvNode start() {
        KvNode node = KvNode.start(
                NodeConfig.embedded(folder.resolve("source")).clientUrls().build());
        await().atMost(Duration.ofSeconds(60)).until(() -> node.leaderId() != 0);
        return node;
    }

    private static String hashOf(KvNode node) {
        return Integer.toUnsignedString(MaintenanceGrpc.newBlockingStub(node.channel())
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash());
    }

    private static String run(int exitCode, String words) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                EtcdutlCommand.class.getName());
        builder.command().addAll(List.of(words.split(" ")));
        builder.environment().putAll(Map.of("ETCD_NAME", "ignored", "ETCD_DATA_DIR", "ignored"));
        Process process =
                builder.directory(folder.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    @Test
    void restore_withOptionsBeforeTheCommand_usesEtcdsDefaultDirectory() throws Exception {
        assertThat(
                        run(
                                0,
                                "--name n1 --initial-cluster n1=http://localhost:2380 --skip-hash-check snapshot --wal-dir wal restore saved.db --initial-memory-map-size=1 --timeout 1s"))
                .contains("--wal-dir is ignored", "for member n1 in n1.etcd");
        assertThat(folder.resolve("n1.etcd/state")).isDirectory();
    }

    @Test
    void restore_ofANamedMemberWithoutItsCluster_isRefused_andTheAdviceWorks() throws Exception {
        String restore = "snapshot restore saved.db --name n2 --initial-advertise-peer-urls http://10.0.0.2:2380";

        String refusal = run(2, restore);

        assertThat(refusal).contains("--initial-cluster is missing");
        assertThat(folder.resolve("n2.etcd")).doesNotExist();
        run(0, restore + refusal.strip().replaceAll("(?s).* add( --initial-cluster )", "$1"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, --initial-cluster-token=t, ",
        "0, --initial-advertise-peer-urls=http://localhost:2380, ",
        "0, --initial-advertise-peer-urls=http://127.0.0.1:2380, ",
        "2, --name=n1, ",
        "2, --initial-advertise-peer-urls=http://10.0.0.1:2380, ",
        "2, --listen-peer-urls=http://10.0.0.1:2380, ",
        "0, --listen-peer-urls=http://10.0.0.1:2380, name: n1",
        "2, --listen-peer-urls=http://10.0.0.1:2380, discovery-srv: example.test"
    })
    void restore_withoutAList_isOnlyForTheDefaultMemberOrASettingsFileOfOne(
            int exitCode, String option, @Nullable String setting, @TempDir Path temp) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "restore", folder.resolve("saved.db").toString(), "--data-dir=" + temp.resolve("data"), option));
        if (setting != null) {
            words.add("--config-file=" + Files.writeString(temp.resolve("lockstep.yaml"), setting));
        }

        assertThat(BackupCommands.run(words.toArray(String[]::new))).isEqualTo(exitCode);
    }

    @Test
    void hashkv_ofABackupOrADirectory_isTheMembersHash() throws Exception {
        assertThat(run(0, "-w json hashkv saved.db")).contains("{\"hash\":" + hash + ",\"hashRevision\":2,");
        assertThat(run(0, "hashkv source/member/snap/db")).contains(hash + ", 2, ");
    }

    @Test
    void defrag_ofAStoppedMember_keepsItsKeys_andIsRefusedWhileItRuns() throws Exception {
        run(0, "defrag --data-dir source");

        try (KvNode node = start()) {
            await().atMost(Duration.ofSeconds(60)).until(() -> hashOf(node).equals(hash));
            assertThat(run(2, "defrag --data-dir source")).contains("is in use");
        }
    }

    @Test
    void defrag_withoutData_failsAndCreatesNothing() throws Exception {
        assertThat(run(1, "defrag --data-dir missing")).contains("missing holds no data of Lockstep");
        assertThat(Files.exists(folder.resolve("missing"))).isFalse();
    }

    @Test
    void unknownCommand_fails() throws Exception {
        assertThat(run(2, "migrate --data-dir source")).contains("migrate");
    }
}
