package io.lockstep.cli.site;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.RealEtcd;
import io.lockstep.cli.scan.HistoryWatch;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of a site's changes is complete, or it fails. */
@Tag("full")
final class LostChangesExporterTest {
    private final EmbeddedCluster cluster = EmbeddedCluster.start(1);
    private final KvClient site =
            KvClient.builder().endpoints(cluster.endpoint(0)).build();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        site.close();
        cluster.close();
    }

    @Test
    void write_atASiteThatNoLongerLeads_marksLeasesAndTheirEnds() {
        site.leases().grant(600, 0x1a).join();
        site.leases().grant(600, 0x1b).join();
        put("ends", 0x1a);
        put("deleted", 0x1b);
        site.leases().revoke(0x1a).join();
        site.keys().delete("deleted");
        try (EmbeddedCluster other = EmbeddedCluster.start(1)) {
            assertThat(kv(other, "site", "follow", cluster.endpoint(0)).exitCode())
                    .isZero();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> kv(other, "site", "switch").exitCode() == 0);

            assertThat(list(0).lines())
                    .containsExactly(
                            "{\"revision\":2,\"type\":\"PUT\",\"key\":\"ends\",\"value\":\"\",\"lease\":\"1a\"}",
                            "{\"revision\":3,\"type\":\"PUT\",\"key\":\"deleted\",\"value\":\"\",\"lease\":\"1b\"}",
                            "{\"revision\":4,\"type\":\"DELETE\",\"key\":\"ends\",\"previous_value\":\"\","
                                    + "\"previous_lease\":\"1a\",\"expired\":true}",
                            "{\"revision\":5,\"type\":\"DELETE\",\"key\":\"deleted\",\"previous_value\":\"\","
                                    + "\"previous_lease\":\"1b\"}");
        }
    }

    @Test
    void write_nothingSharedAndHistoryCompacted_listsAllKeys() {
        put("a/1", 0);
        put("a/2", 0);
        site.maintenance().compact(3, true).join();
        site.keys().delete(KeyRange.prefix("a/"));

        assertThat(list(0).lines())
                .containsExactly(
                        "{\"revision\":2,\"type\":\"PUT\",\"key\":\"a/1\",\"value\":\"\"}",
                        "{\"revision\":3,\"type\":\"PUT\",\"key\":\"a/2\",\"value\":\"\"}",
                        "{\"revision\":4,\"type\":\"DELETE\",\"key\":\"a/1\",\"previous_value\":\"\",\"changes_in_revision\":2}",
                        "{\"revision\":4,\"type\":\"DELETE\",\"key\":\"a/2\",\"previous_value\":\"\",\"changes_in_revision\":2}");
    }

    @Test
    void write_historyIsCompactedWhileTheReaderPauses_fails() {
        // More than fits into the buffers between the site and the command.
        for (int i = 0; i < 30; i++) {
            site.keys().put("large", "x".repeat(1 << 20));
        }
        OutputStream pausing = new OutputStream() {
            private boolean compacted;

            @Override
            public void write(int ignored) {
                if (!compacted) {
                    compacted = true;
                    site.maintenance().compact(31, true).join();
                }
            }
        };

        assertThatThrownBy(() -> LostChangesExporter.write(site, 1, Optional.empty(), pausing))
                .hasMessageStartingWith("the list is incomplete: the site compacted its history");
    }

    @Test
    void write_revisionTooLargeForAWatch_listsItAndThoseAroundIt() {
        for (int i = 0; i < 65; i++) {
            site.keys().put("large/" + i, "x".repeat(1 << 20));
        }
        put("before", 0);
        site.keys().delete(KeyRange.prefix("large/"));
        put("after", 0);

        assertThat(LostChangesExporter.write(site, 66, Optional.empty(), OutputStream.nullOutputStream()))
                .isEqualTo(new LostChangesExporter.Written(67, 69, 0));
        assertThat(list(68).lines()).singleElement().asString().contains("after");
    }

    @Test
    void history_siteSendsNothing_fails() {
        try (HistoryWatch history = new HistoryWatch(site, 100)) {
            assertThatThrownBy(() -> history.next(Duration.ofMillis(50)))
                    .hasMessageStartingWith("the list is incomplete: the site has sent no change");
        }
    }

    @Test
    void verify_otherSiteIsStillEmpty_fails() {
        put("k", 0);
        try (EmbeddedCluster empty = EmbeddedCluster.start(1)) {
            KvRun.Result result = kv(cluster, "site", "verify", "--other-endpoints", empty.endpoint(0));

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("the other one is still empty");
        }
    }

    @Test
    void lost_atAnEtcd_saysWhatWorksThere() throws IOException {
        try (RealEtcd etcd = RealEtcd.start(directory);
                KvClient client = KvClient.builder().endpoints(etcd.endpoint()).build()) {
            client.withTimeout(Duration.ofSeconds(60)).keys().put("k", "1");
            client.keys().put("k", "2");
            KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", etcd.endpoint()), directory);

            assertThat(kv.run("site", "lost").err()).contains("is an etcd", "kv site lost --since");
            assertThat(kv.run("site", "lost", "--since", "2").out()).contains("\"value\":\"2\"");
        }
    }

    private void put(String key, long lease) {
        site.raw().put(putRequest(key, "", lease)).join();
    }

    private String list(long after) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LostChangesExporter.Written written = LostChangesExporter.write(site, after, Optional.empty(), out);
        String lines = out.toString(StandardCharsets.UTF_8);
        assertThat(written.changes()).isEqualTo(lines.lines().count());
        return lines;
    }

    private KvRun.Result kv(EmbeddedCluster at, String... words) {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", at.endpoint(0)), directory).run(words);
    }
}
