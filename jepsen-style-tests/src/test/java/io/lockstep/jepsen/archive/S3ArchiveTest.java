package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.KvClient;
import io.lockstep.harness.process.Pause;
import io.lockstep.node.archive.plan.Moment;
import io.lockstep.node.archive.read.Archive;
import io.lockstep.node.archive.read.Replay;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
            assertThat(vault.list("", "", 10)).containsOnlyKeys("a/", "b/");
            assertThat(vault.list("a/", "", 2000)).hasSize(1500).containsEntry("1499", 0L);
            assertThat(vault.list("a/", "1497-", 2)).containsOnlyKeys("1498", "1499");
            vault.delete("b/large");
            assertThatThrownBy(() -> vault.get("b/large")).isInstanceOf(DamagedObjectException.class);
        }
    }

    /** The server knows only the first version of ListObjects, and has one of three names on a page. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listing_cutWithoutAToken_isContinuedOrRefused(boolean obeysMarker) throws IOException {
        HttpServer old = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        old.createContext("/", call -> {
            Matcher marker = Pattern.compile("marker=p/(\\d)")
                    .matcher(call.getRequestURI().getQuery());
            int key = obeysMarker && marker.find() ? Integer.parseInt(marker.group(1)) + 1 : 1;
            byte[] page = ("<ListBucketResult><IsTruncated>" + (key < 3) + "</IsTruncated><Contents><Key>p/" + key
                            + "</Key><Size>1</Size></Contents></ListBucketResult>")
                    .getBytes(StandardCharsets.UTF_8);
            call.sendResponseHeaders(200, page.length);
            call.getResponseBody().write(page);
            call.close();
        });
        old.start();
        String url = "s3://bucket/p?region=eu-1&endpoint=http://127.0.0.1:"
                + old.getAddress().getPort();
        try (Vault vault = Vault.open(url, Optional.empty(), false)) {
            if (obeysMarker) {
                assertThat(vault.list("", "", 10)).containsOnlyKeys("1", "2", "3");
            } else {
                assertThatThrownBy(() -> vault.list("", "", 10)).hasMessageContaining("cuts its listing");
            }
        } finally {
            old.stop(0);
        }
    }

    private String failureAt(String bucket) throws IOException {
        try (Vault vault = open(bucket)) {
            return catchThrowableOfType(IOException.class, () -> vault.list("", "", 1))
                    .getMessage();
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
