package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.lockstep.client.KvClient;
import io.lockstep.harness.process.Pause;
import io.lockstep.node.archive.read.Archive;
import io.lockstep.node.archive.read.Replay;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("full")
@Timeout(300)
final class S3ArchiveTest {
    @TempDir
    Path temp;

    private S3Server server;

    @BeforeEach
    void start() throws Exception {
        server = new S3Server(temp.resolve("s3"), temp.resolve("s3.log"));
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private Vault open(String bucket) throws IOException {
        return Vault.open(server.url(bucket), Optional.empty(), false);
    }

    @Test
    void objects_moreThanOnePage_areListedReadAndDeleted() throws IOException {
        Path folder = Files.createDirectories(temp.resolve("s3/backups/prod/a"));
        for (int i = 0; i < 1500; i++) {
            Files.createFile(folder.resolve("" + i));
        }
        Files.createFile(
                Files.createDirectories(temp.resolve("s3/backups/production")).resolve("other"));
        ByteString content = ByteString.copyFrom(new byte[9 << 20]);
        try (Vault vault = open(S3Server.BUCKET)) {
            vault.put(vault.seal("b/large", content));

            assertThat(vault.get("b/large")).isEqualTo(content);
            assertThat(vault.list()).hasSize(1501).containsEntry("a/1499", 0L);
            vault.delete("b/large");
            assertThatThrownBy(() -> vault.get("b/large")).isInstanceOf(DamagedObjectException.class);
        }
    }

    private String failureAt(String bucket) throws IOException {
        try (Vault vault = open(bucket)) {
            return catchThrowableOfType(IOException.class, vault::list).getMessage();
        }
    }

    @Test
    void wrongBucketCredentialsOrServer_giveOneClearLine() throws IOException {
        assertThat(failureAt("typo")).isEqualTo("the bucket typo does not exist: create it, or correct the URL");
        System.setProperty("aws.secretAccessKey", "mistyped");
        assertThat(failureAt(S3Server.BUCKET))
                .contains("refuses the credentials")
                .doesNotContain("mistyped");
        server.condition = S3Server.Condition.REFUSES;
        assertThat(failureAt(S3Server.BUCKET)).contains("does not answer").hasLineCount(1);
        assertThatThrownBy(() -> Vault.open("s3://b/p?secret=x1", Optional.empty(), false))
                .hasMessageContaining("takes only endpoint")
                .hasMessageNotContaining("x1");
    }

    @Test
    void cluster_storeAwayForAWhile_isRestoredToThatTime() throws IOException {
        ArchiveSettings settings =
                ArchiveSettings.at(server.url(S3Server.BUCKET)).withInterval(Duration.ofMillis(100));
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(1)
                        .upkeep(Upkeep.DEFAULT.withArchive(settings))
                        .start();
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            awaitArchived(0);
            server.condition = S3Server.Condition.REFUSES;
            client.keys().put("k", "v");
            long millis = System.currentTimeMillis() + 1;
            Pause.millis(2000);
            client.keys().delete("k");
            server.condition = S3Server.Condition.SOUND;
            awaitArchived(millis);

            try (Archive archive = Archive.in(open(S3Server.BUCKET));
                    Replay replay = archive.restore(millis, "", temp, ReadListener.NONE)) {
                assertThat(replay.page(ByteString.copyFromUtf8("k"), ByteString.EMPTY))
                        .hasSize(1);
            }
        }
    }

    private void awaitArchived(long millis) {
        assertThat(Pause.<Boolean>poll(
                        Duration.ofMinutes(2),
                        200,
                        () -> {
                            try (Archive archive = Archive.in(open(S3Server.BUCKET))) {
                                return archive.latest() >= millis;
                            } catch (IOException notYet) {
                                return false;
                            }
                        },
                        done -> done))
                .isTrue();
    }
}
