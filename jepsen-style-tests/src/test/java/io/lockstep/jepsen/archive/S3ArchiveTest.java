package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.client.KvClient;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.datadir.backup.ReadProgressListener;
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

    private EncryptingStore open(String bucket) throws IOException {
        return EncryptingStore.open(server.url(bucket), Optional.empty(), false);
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
            Wait.millis(2000);
            client.keys().delete("k");
            server.condition = S3Server.Condition.HEALTHY;
            awaitArchived(millis);

            try (ArchiveReader archive = ArchiveReader.in(open(S3Server.BUCKET));
                    ReplayedState replay =
                            archive.restore(RestoreTarget.time(millis), "", temp, ReadProgressListener.NONE)) {
                assertThat(replay.page(ByteString.copyFromUtf8("k"), ByteString.EMPTY))
                        .hasSize(1);
            }
        }
    }

    private void awaitArchived(long millis) {
        ProblemList problems =
                Wait.poll(Duration.ofMinutes(2), 200, () -> whyNotArchived(millis), ProblemList::isEmpty);
        assertThat(problems.messages()).isEmpty();
    }

    private ProblemList whyNotArchived(long millis) {
        try (ArchiveReader archive = ArchiveReader.in(open(S3Server.BUCKET))) {
            long endMillis = archive.planner()
                    .plan(RestoreTarget.LATEST, "", note -> {})
                    .range()
                    .endMillis();
            return ProblemList.unless(endMillis >= millis, "it ends " + (millis - endMillis) + " ms too early");
        } catch (IOException notYet) {
            return ProblemList.of(notYet.toString());
        }
    }
}
