package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.client.KvClient;
import io.lockstep.harness.process.Pause;
import io.lockstep.node.archive.plan.Moment;
import io.lockstep.node.archive.read.Archive;
import io.lockstep.node.archive.read.Replay;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.datadir.backup.ReadListener;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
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
        server = new S3Server(temp, temp).trustedByThisJvm();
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
                    Replay replay = archive.restore(Moment.time(millis), "", temp, ReadListener.NONE)) {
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
                                return archive.planner()
                                                .plan(Moment.LATEST, "", note -> {})
                                                .way()
                                                .endMillis()
                                        >= millis;
                            } catch (IOException notYet) {
                                return false;
                            }
                        },
                        done -> done))
                .isTrue();
    }
}
