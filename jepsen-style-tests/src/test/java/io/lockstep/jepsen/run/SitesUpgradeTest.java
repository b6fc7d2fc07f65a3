package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Version;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two sites of release 0.2.0, one member each, are upgraded one at a time. A client writes to each of them throughout. */
@Tag("cluster")
@Tag("full")
@Timeout(400)
final class SitesUpgradeTest {
    private static final String HOST = "127.0.0.1";
    private static final String PREFIX = "k/";
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration ELECTION = Duration.ofSeconds(1);
    private static final int PAUSE_MILLIS = 20;
    private static final int WRITES_A_STEP = 10;
    /** A leading site asks the others once a second, so these writes outlast two such rounds. */
    private static final int WRITES_OF_TWO_ROUNDS = 2_500 / PAUSE_MILLIS;

    @TempDir
    Path temp;

    private URLClassLoader released;
    private Site a;
    private Site b;

    @BeforeEach
    void startTwoReleasedSites() throws Exception {
        released = Release.V0_2_0.classes();
        a = new Site("a");
        b = new Site("b");
        a.runRelease();
        b.runRelease();
        b.sites().follow(List.of(Endpoint.parse(a.url)), false).join();
        MixedVersionsTest.until(b.probe::answersRead);
        a.writer.start();
        b.writer.start();
        assertFollows(b, a);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {b, a, released}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void sites_upgradedOneAtATime_loseNoWriteAndGetTimelines() throws Exception {
        b.runToday();
        assertFollows(b, a);
        assertThat(b.featureLevel()).isLessThanOrEqualTo(Release.V0_2_0.featureLevel);
        b.runRelease();
        assertFollows(b, a);

        b.runToday();
        assertFollows(b, a);
        b.sites().takeOver(a.client, PATIENCE).join();
        assertFollows(a, b);

        a.runToday();
        assertFollows(a, b);
        a.sites().takeOver(b.client, PATIENCE).join();
        assertFollows(b, a);

        a.sites().finishUpgrade().join();
        b.sites().finishUpgrade().join();
        assertFollows(b, a);
        assertThat(b.status().timeline()).isNotZero().isEqualTo(a.status().timeline());
        assertThat(List.of(a.featureLevel(), b.featureLevel())).containsOnly(3);
    }

    @Test
    void upgradedStandby_meetsChangesThatLevelThreeHandles_keepsTheWayBackUntilItFinishes() throws Exception {
        b.runToday();
        a.stopWriter();
        ByteString key = ByteString.copyFromUtf8("leased");
        for (int ttl : List.of(600, 900)) {
            a.client.leases().grant(ttl, 7).join();
            a.client.put(key, key, PutOptions.DEFAULT.lease(7)).join();
            a.client.put(key, key).join();
            MixedVersionsTest.until(b.probe::answersRead);
            a.client.leases().revoke(7).join();
        }
        for (int i = 0; i < 9; i++) {
            a.client.put("large/" + i + "x".repeat(1_000_000), "").join();
        }

        long large =
                a.client.delete(KeyRange.prefix("large/")).join().getHeader().getRevision();

        MixedVersionsTest.until(() ->
                b.status().link().flatMap(SiteStatus.Link::problem).orElse("").contains("larger than 8 MiB"));
        assertThat(b.featureLevel()).isLessThanOrEqualTo(Release.V0_2_0.featureLevel);
        b.sites().finishUpgrade().join();
        MixedVersionsTest.until(() -> b.status().revision() == large);
    }

    @Test
    void releasedPrimary_returnsAfterPromotionOfUpgradedStandby_refusesWrites() throws Exception {
        b.runToday();
        assertFollows(b, a);
        a.stop();
        b.sites().promote(false).join();
        b.awaitWrites(WRITES_A_STEP);
        int before = a.acknowledged.size();

        a.runRelease();

        MixedVersionsTest.until(() -> a.status().role() == Role.SUPERSEDED);
        assertThatThrownBy(() -> a.client.put("late", "").join()).hasMessageContaining("another site has taken over");
        assertThat(a.acknowledged).hasSize(before);
        b.awaitWrites(WRITES_A_STEP);
    }

    @Test
    void releasedPrimary_returnsAfterDetachOfUpgradedStandby_acceptsWrites() throws Exception {
        b.runToday();
        assertFollows(b, a);
        a.stop();
        b.sites().detach().join();

        a.runRelease();

        a.awaitWrites(WRITES_OF_TWO_ROUNDS);
        b.awaitWrites(WRITES_A_STEP);
        assertThat(List.of(a.status().role(), b.status().role())).containsOnly(Role.LEADS);
    }

    /** New writes arrive at the standby. It has each write that either site has acknowledged, and the hash of its source. */
    private void assertFollows(Site standby, Site source) throws CallException {
        source.awaitWrites(WRITES_A_STEP);
        Map<String, Long> acknowledged = new HashMap<>(a.acknowledged);
        acknowledged.putAll(b.acknowledged);
        Action all = new Action.Scan(PREFIX, Consistency.LINEARIZABLE);
        // After a restart, this client may reconnect later than the probe does.
        MixedVersionsTest.until(() -> standby.direct.perform(all, 1_000).revision() > 0);
        var scan = standby.direct.perform(all, PATIENCE.toMillis());
        assertThat(scan.versions().stream().collect(Collectors.toMap(Version::key, Version::modRevision)))
                .containsAllEntriesOf(acknowledged);
        assertThat(standby.direct.hash(scan.revision())).isEqualTo(source.direct.hash(scan.revision()));
        assertThat(standby.status().role()).isEqualTo(Role.FOLLOWS);
    }

    /** A cluster of one, and its clients. */
    private final class Site implements AutoCloseable {
        private final String name;
        private final Map<String, String> peers;
        private final String url;
        private final KvClient client;
        private final NodeClient direct;
        private final NodeProbe probe;
        private final Thread writer = new Thread(this::write);
        /** The revision of each key. Written by the writer, read by the test. */
        private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        /** Written by the test, read by the writer. */
        private volatile boolean closed;

        private AutoCloseable node = () -> {};

        Site(String name) throws IOException {
            int port = MixedVersionsTest.freePort();
            this.name = name;
            this.peers = Map.of(name, "http://" + HOST + ":" + MixedVersionsTest.freePort());
            this.url = "http://" + HOST + ":" + port;
            this.client = KvClient.builder().endpoints(url).build();
            this.direct = new NodeClient(HOST, port);
            this.probe = new NodeProbe(HOST, port);
        }

        void runRelease() throws Exception {
            stop();
            node = ReleasedNode.start(released, temp.resolve(name), name, peers, url, ELECTION);
            awaitAnswer();
        }

        void runToday() throws Exception {
            stop();
            node = KvNode.start(NodeConfig.embedded(temp.resolve(name))
                    .memberOf(name, peers, ReleasedNode.TOKEN)
                    .clientUrls(url)
                    .timing(ELECTION.dividedBy(10), ELECTION)
                    .build());
            awaitAnswer();
        }

        private void awaitAnswer() {
            MixedVersionsTest.until(() -> status().revision() > 0);
        }

        void stop() throws Exception {
            node.close();
            node = () -> {};
        }

        Sites sites() {
            return client.sites();
        }

        SiteStatus status() {
            return sites().status().join();
        }

        int featureLevel() throws IOException {
            try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith("lockstep_feature_level "))
                        .map(line -> (int) Double.parseDouble(line.substring(line.indexOf(' '))))
                        .findFirst()
                        .orElseThrow();
            }
        }

        void awaitWrites(int more) {
            int wanted = acknowledged.size() + more;
            MixedVersionsTest.until(() -> acknowledged.size() >= wanted);
        }

        private void write() {
            for (int count = 0; !closed; count++) {
                String key = PREFIX + name + count;
                try {
                    var answer = direct.perform(new Action.Write(key, "v"), NodeClient.DEFAULT_DEADLINE_MILLIS);
                    acknowledged.put(key, answer.revision());
                } catch (CallException notAcknowledged) {
                    // The site is down, or does not lead.
                }
                Pause.millis(PAUSE_MILLIS);
            }
        }

        void stopWriter() throws InterruptedException {
            closed = true;
            writer.join();
        }

        @Override
        public void close() throws Exception {
            stopWriter();
            client.close();
            direct.close();
            probe.close();
            stop();
        }
    }
}
