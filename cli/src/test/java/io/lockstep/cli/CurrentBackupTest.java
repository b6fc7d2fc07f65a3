package io.lockstep.cli;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.client.KvClient;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup has every acknowledged write, or it is not made. */
@Tag("full")
@Timeout(180)
final class CurrentBackupTest {
    @TempDir
    Path temp;

    private KvRun.Result save(String options) {
        return KvRun.in(temp).runLine("snapshot save backup.db " + options);
    }

    private BackupManifest saved() throws IOException {
        return BackupReader.check(temp.resolve("backup.db"), false).manifest();
    }

    /** Writes at the two other members, and then saves a backup with the faulty member as the first endpoint. */
    private void assertBackupHasAWriteThatMemberLacks(EmbeddedCluster cluster, int faulty) throws IOException {
        String others = cluster.endpoint((faulty + 1) % 3) + "," + cluster.endpoint((faulty + 2) % 3);
        long revision;
        try (KvClient client = KvClient.builder()
                .endpoints(others)
                .timeout(Duration.ofMinutes(1))
                .build()) {
            client.keys().get("k"); // waits for a leader, so that the write has a known outcome
            revision = client.raw().put(putRequest("k", "v")).join().getHeader().getRevision();
        }

        KvRun.Result result = save("--endpoints " + cluster.endpoint(faulty) + "," + others);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(saved().getRevision()).isEqualTo(revision);
        assertThat(saved().getUnconfirmed()).isFalse();
    }

    @Test
    void save_memberIsCutOff_usesAnotherOrKeepsTheOldFile() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            int cut = (cluster.awaitLeader() + 1) % 3;
            cluster.isolate(cut);
            // etcd's clients ask for the stream without reading a key first.
            CompletableFuture<?> plain = CompletableFuture.runAsync(
                    () -> assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(cluster.channel(cut))
                                    .snapshot(SnapshotRequest.getDefaultInstance())
                                    .next())
                            .isInstanceOf(StatusRuntimeException.class)
                            .hasMessageContainingAll("FAILED_PRECONDITION", "no leader"));

            assertBackupHasAWriteThatMemberLacks(cluster, cut);
            plain.join();
            BackupManifest good = saved();
            String alone = "--endpoints " + cluster.endpoint(cut);
            KvRun.Result refused = save(alone + " --command-timeout 1s");

            assertThat(refused.exitCode()).isOne();
            assertThat(refused.err()).contains("no backup was saved", "--consistency stale");
            assertThat(saved()).isEqualTo(good);

            Path directory = cluster.directory().resolve("n" + (cut + 1));
            assertThat(save(alone + " --consistency stale").exitCode()).isZero();
            assertThat(saved().getUnconfirmed()).isTrue();
            assertThat(saved().getRevision()).isLessThan(good.getRevision());

            assertThat(save("--endpoints " + cluster.endpoint((cut + 1) % 3)).exitCode())
                    .isZero();
            cluster.stop(cut);
            assertThat(save("--data-dir " + directory).err()).contains("is kept as");
            try (Stream<Path> files = Files.list(temp)) {
                assertThat(files.filter(file -> file.toString().contains(".kept-")))
                        .extracting(file ->
                                BackupReader.check(file, false).manifest().getRevision())
                        .containsExactly(good.getRevision(), good.getRevision());
            }
        }
    }

    @Test
    void save_standbyWithoutItsSource_keepsTheOldFile() throws IOException {
        try (ManualExampleMachines machines = new ManualExampleMachines(temp)) {
            var source = machines.cluster("10.0.0", 1).get(0);
            var standby = machines.cluster("10.1.0", 1).get(0);
            standby.done("site", "follow", "10.0.0.1:2379");
            standby.done("get", "k");
            standby.done("snapshot", "save", "backup.db");
            Path file = Files.writeString(standby.file("/backup.db"), "newer");
            source.powerOff();

            KvRun.Result refused = standby.kv("snapshot", "save", "backup.db", "--command-timeout", "1s");

            assertThat(refused.err()).contains("no backup was saved", "--consistency stale");
            assertThat(file).hasContent("newer");
            standby.done("snapshot", "save", "backup.db", "--consistency", "stale");
        }
    }

    @ParameterizedTest
    @CsvSource({"cut, 0", "cut, 1", "frozen, 0", "frozen, 1", "killed, 0", "killed, 1"})
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void save_leaderOrFollowerIsFaulty_hasEveryWrite(String fault, int afterLeader) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            int faulty = (cluster.awaitLeader() + afterLeader) % 3;
            switch (fault) {
                case "cut" -> cluster.isolate(faulty);
                case "frozen" -> cluster.pause(faulty);
                default -> cluster.kill(faulty);
            }

            assertBackupHasAWriteThatMemberLacks(cluster, faulty);
        }
    }
}
