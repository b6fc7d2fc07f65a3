package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.KvClient;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** etcd's grpc-proxy drops Lockstep's options, and answers stale reads from a cache that only its own writes update. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ThroughEtcdsProxyTest {
    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;
    private static Process proxy;
    private static String proxyEndpoint;

    @BeforeAll
    static void start() throws IOException {
        Path etcd = EtcdBinary.orSkip(EtcdBinary.Series.V3_7);
        cluster = EmbeddedCluster.start(1);
        proxyEndpoint = "127.0.0.1:" + TestPortAllocator.take();
        proxy = new ProcessBuilder(
                        etcd.toString(),
                        "grpc-proxy",
                        "start",
                        "--endpoints=" + cluster.endpoint(0),
                        "--listen-addr=" + proxyEndpoint,
                        "--data-dir=" + folder.resolve("proxy"))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("proxy.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kv(proxyEndpoint, "get", "k").exitCode() == 0);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (proxy != null) {
            proxy.destroyForcibly().waitFor();
            cluster.close();
        }
    }

    private static KvRun.Result kv(String endpoint, String... words) {
        return KvRun.in(folder)
                .run(Stream.concat(Stream.of(words), Stream.of("--endpoints", endpoint))
                        .toArray(String[]::new));
    }

    /** Leaves "old" in the proxy's cache, and "new" in the cluster. Returns the revision of the latter. */
    private static long overwriteBehindTheProxy(String key) {
        kv(cluster.endpoint(0), "put", key, "old");
        kv(proxyEndpoint, "get", key);
        return Long.parseLong(kv(cluster.endpoint(0), "put", key, "new", "-w", "json")
                .out()
                .replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
    }

    @Test
    void staleRead_fromTheCache_claimsNoBound() {
        overwriteBehindTheProxy("stale");

        KvRun.Result cached = kv(proxyEndpoint, "get", "stale", "--consistency", "stale", "--show-staleness");
        KvRun.Result direct = kv(cluster.endpoint(0), "get", "stale", "--consistency", "stale", "--show-staleness");

        assertThat(cached.out()).contains("old");
        assertThat(cached.err()).startsWith("staleness unknown");
        assertThat(direct.err()).doesNotContain("unknown");
    }

    @Test
    @Order(Integer.MAX_VALUE) // After a compaction, the proxy caches no more reads.
    void history_afterACompaction_listsWhatIsLeft() {
        kv(proxyEndpoint, "put", "past", "older");
        long revision = overwriteBehindTheProxy("past");
        kv(proxyEndpoint, "compact", String.valueOf(revision));

        KvRun.Result history = kv(proxyEndpoint, "history", "past");

        assertThat(history.exitCode()).as(history.err()).isZero();
        assertThat(history.out()).contains("new").doesNotContain("old");
    }

    @Test
    void tokenOfEtcdctl_isRefusedWithWhatToUse() {
        KvRun.Result refused = kv(proxyEndpoint, "--auth-jwt-token", "secret", "get", "k");

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("--cert and --key").doesNotContain("secret");
    }

    @Test
    void minimumRevision_thatTheProxyDrops_isStillMet() {
        long revision = overwriteBehindTheProxy("session");
        RangeRequest.Builder read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("session"))
                .setSerializable(true);

        try (KvClient client = KvClient.builder().endpoints(proxyEndpoint).build()) {
            assertThat(client.raw()
                            .range(read.setMinRevision(revision).build())
                            .join()
                            .getKvs(0)
                            .getValue()
                            .toStringUtf8())
                    .isEqualTo("new");
        }
        KvRun.Result ahead = kv(proxyEndpoint, "get", "session", "--consistency", "revision:" + (revision + 100));
        assertThat(ahead.exitCode()).isEqualTo(1);
        assertThat(ahead.err()).contains("has ignored the minimum revision");
    }

    @Test
    void acknowledgement_thatTheProxyDrops_isNotReportedAsGiven() {
        for (String level : new String[] {"all", "sites"}) {
            KvRun.Result refused = kv(proxyEndpoint, "put", "acknowledged", "1", "--ack", level);
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("ignore --ack " + level);
        }

        assertThat(kv(cluster.endpoint(0), "get", "acknowledged").out()).isEmpty();
        assertThat(kv(cluster.endpoint(0), "del", "acknowledged", "--ack", "all")
                        .err())
                .doesNotContain("ignore");
    }
}
