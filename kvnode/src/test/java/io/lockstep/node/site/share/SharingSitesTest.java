package io.lockstep.node.site.share;

import static io.lockstep.node.site.share.TestSite.connect;
import static io.lockstep.node.site.share.TestSite.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmRequest.AlarmAction;
import io.lockstep.api.AlarmType;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.datadir.restore.BackupRestorerTest;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.share.VersionId;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Sites of one member each, which share a prefix of their own in each test. */
@Tag("full")
class SharingSitesTest {
    private static List<EmbeddedCluster> clusters;

    private TestSite a;
    private TestSite b;
    private TestSite c;

    @BeforeAll
    static void start() {
        clusters = Stream.generate(() -> EmbeddedCluster.start(1)).limit(3).toList();
    }

    @AfterAll
    static void close() {
        clusters.forEach(EmbeddedCluster::close);
    }

    @BeforeEach
    void choosePrefix(TestInfo test) {
        String prefix = test.getTestMethod().orElseThrow().getName() + "/";
        a = TestSite.of("a", clusters.get(0), prefix);
        b = TestSite.of("b", clusters.get(1), prefix);
        c = TestSite.of("c", clusters.get(2), prefix);
    }

    @AfterEach
    void leave() {
        List.of(a, b, c).forEach(TestSite::leave);
    }

    private static List<String> values(Conflict conflict) {
        return conflict.getVersionsList().stream()
                .map(version -> version.getSite() + "=" + version.getValue().toStringUtf8())
                .toList();
    }

    private static Conflict awaitConflict(TestSite site, String... values) {
        soon().untilAsserted(() -> assertThat(site.conflicts())
                .singleElement()
                .satisfies(conflict -> assertThat(values(conflict)).containsExactlyInAnyOrder(values)));
        return site.conflicts().get(0);
    }

    private static void resolve(TestSite site, Conflict conflict, String value) {
        ResolveRequest.Builder request =
                ResolveRequest.newBuilder().setKey(conflict.getKey()).setValue(ByteString.copyFromUtf8(value));
        for (Version version : conflict.getVersionsList()) {
            request.addReplaces(
                    VersionId.newBuilder().setOrigin(version.getOrigin()).setNumber(version.getNumber()));
        }
        assertThat(site.shares().resolve(request.build()).getSucceeded()).isTrue();
    }

    @Test
    void writes_atBothSites_reachTheOther_andThenRevisionsAndLogsRest() {
        connect(a, b);
        a.put("x", "1");
        b.put("y", "2");
        b.put("gone", "3");
        a.awaitKeys(Map.of("x", "1", "y", "2", "gone", "3"));
        a.delete("gone");

        b.awaitKeys(Map.of("x", "1", "y", "2"));
        soon().untilAsserted(() -> {
            List<List<Long>> before = List.of(a.progress(), b.progress());
            a.awaitCaughtUp();
            b.awaitCaughtUp();
            assertThat(List.of(a.progress(), b.progress())).isEqualTo(before);
        });
        assertThat(a.conflicts()).isEmpty();
    }

    @Test
    void key_writtenAtBothSitesOfACutLink_isOneConflictAfterHealing() {
        connect(a, b);
        a.setCut(true);
        assertThat(a.awaitLink(PeerLink::getStopped).getProblem()).contains("kv site heal b");
        b.awaitLink(link -> link.getStopped() && link.getProblem().contains("kv site heal"));
        a.put("k", "milk");
        b.put("k", "tea");

        a.setCut(false);

        Conflict conflict = awaitConflict(a, "a=milk", "b=tea");
        assertThat(awaitConflict(b, "a=milk", "b=tea")).isEqualTo(conflict);
        assertThat(a.keys()).isEqualTo(b.keys());
        resolve(b, conflict, "both");
        a.awaitKeys(Map.of("k", "both"));
        assertThat(a.conflicts()).isEmpty();
    }

    @Test
    void threeSites_writeOneKeyWhileCutOff_allListThreeVersions() {
        connect(a, b, c);
        List<TestSite> all = List.of(a, b, c);
        all.forEach(site -> site.setCut(true));
        all.forEach(site -> site.put("k", site.name()));

        all.forEach(site -> site.setCut(false));

        all.forEach(site -> awaitConflict(site, "a=a", "b=b", "c=c"));
        resolve(c, c.conflicts().get(0), "one");
        all.forEach(site -> site.awaitKeys(Map.of("k", "one")));
    }

    @Test
    void bound_whileTheNetworkIsDown_coversTheMissingWrite() {
        ClientLink network = clusters.get(1).link("bound");
        connect(a, b.at(network.endpoints()));
        a.awaitCaughtUp();
        network.cut();
        b.put("k", "1");
        long writtenNanos = System.nanoTime();

        PeerLink down =
                a.awaitLink(link -> !link.getConnected() && !link.getProblem().isEmpty());

        assertThat(down.getProblem()).startsWith("site b does not answer");
        assertThat(down.getStopped()).isFalse();
        long missingMillis = (System.nanoTime() - writtenNanos) / 1_000_000;
        assertThat(a.link().getBehindMillis()).isGreaterThanOrEqualTo(missingMillis);
        network.heal();
        a.awaitCaughtUp();
        assertThat(a.keys()).isEqualTo(Map.of("k", "1"));
    }

    @Test
    void existingKeys_ofSeveralPages_reachASiteThatJoinsAsACopy() {
        Map<String, String> keys = new HashMap<>();
        for (int i = 0; i < 12; i++) {
            keys.put("k" + i, String.valueOf(i % 10).repeat(300_000));
        }
        keys.forEach(a::put);
        b.put("own", "1");

        a.join(ConflictRule.KEEP, Join.Keys.OWN, b);
        b.join(ConflictRule.KEEP, Join.Keys.COPY, a);

        soon().until(() -> b.keys().equals(keys));
        assertThat(b.link().getReceivedBytes()).isGreaterThan(12 * 300_000);
    }

    @Test
    void link_toWrongOrUnreadyPeers_stopsWithTheReason_andRecoversByItself() throws Exception {
        Server etcd = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        try {
            a.join(ConflictRule.KEEP, Join.Keys.OWN, b.at(List.of("http://127.0.0.1:" + etcd.getPort())));
            assertThat(a.awaitLink(PeerLink::getStopped).getProblem()).contains("an etcd");
        } finally {
            etcd.shutdownNow();
        }
        a.put("k", "1");

        a.join(ConflictRule.KEEP, Join.Keys.OWN, b);
        a.awaitLink(link -> link.getStopped() && link.getProblem().contains("is not shared"));
        b.join(ConflictRule.NEWEST, Join.Keys.OWN, a);
        a.awaitLink(link -> link.getStopped() && link.getProblem().contains("newest"));
        assertThat(b.keys()).isEmpty();
        b.leave();
        b.join(ConflictRule.KEEP, Join.Keys.OWN, a);

        b.awaitKeys(Map.of("k", "1"));
        a.awaitCaughtUp();
    }

    @Test
    void link_underAnAlarm_stopsWithoutGrowingTheLog_untilItIsDisarmed() {
        connect(a, b);
        a.awaitCaughtUp();
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE);
        a.maintenance().alarm(alarm.setAction(AlarmAction.ACTIVATE).build());
        try {
            b.put("k", "1");

            assertThat(a.awaitLink(PeerLink::getStopped).getProblem()).contains("NOSPACE", "kv alarm disarm");
            b.awaitLink(link -> link.getProblem().startsWith("site a has the alarm NOSPACE"));
            List<Long> before = a.progress();
            long bytes = a.link().getReceivedBytes();
            long bytesOfNextAttempt =
                    a.awaitLink(link -> link.getReceivedBytes() > bytes).getReceivedBytes();
            a.awaitLink(link -> link.getReceivedBytes() > bytesOfNextAttempt);
            assertThat(a.progress()).isEqualTo(before);
        } finally {
            a.maintenance().alarm(alarm.setAction(AlarmAction.DEACTIVATE).build());
        }
        a.awaitKeys(Map.of("k", "1"));
    }

    @Test
    void restoredSite_atOtherEndpoints_isFollowedOnceHealed_andGetsItsLaterWritesBack(@TempDir Path directory)
            throws IOException {
        connect(a, b);
        a.awaitCaughtUp();
        b.put("early", "1");
        b.put("deleted", "1");
        Path backup = BackupRestorerTest.save(b.channel(), directory.resolve("backup"));
        b.put("late", "2");
        b.delete("deleted");
        a.awaitKeys(Map.of("early", "1", "late", "2"));
        b.setCut(true);

        try (KvNode node = restore(backup, directory.resolve("data"))) {
            TestSite restored = inPlaceOfB(node);
            assertThat(restored.awaitLink(PeerLink::getStopped).getProblem())
                    .contains("was restored", "kv site heal a");
            assertThat(restored.keys()).isEqualTo(Map.of("early", "1", "deleted", "1"));
            assertThat(restored.share().getSecret().isEmpty())
                    .as("the status hides the secret")
                    .isTrue();
            restored.setCut(false);
            restored.put("new", "3");

            Map<String, String> all = Map.of("early", "1", "late", "2", "new", "3");
            restored.awaitKeys(all);
            a.awaitKeys(all);
            assertThat(a.conflicts()).isEmpty();
        }
    }

    @Test
    void restoredSite_thatMissedAForgottenDeletion_isRefusedUntilItJoinsAsACopy(@TempDir Path directory)
            throws IOException {
        Join.Builder terms = Join.newBuilder().setRetentionMillis(1_000);
        a.join(terms, b);
        b.join(terms, a);
        a.put("stays", "1");
        a.put("deleted", "1");
        b.awaitKeys(Map.of("stays", "1", "deleted", "1"));
        Path backup = BackupRestorerTest.save(b.channel(), directory.resolve("backup"));
        a.delete("deleted");
        soon().until(() -> a.share().getForgotten() > 0);
        b.setCut(true);

        try (KvNode node = restore(backup, directory.resolve("data"))) {
            TestSite restored = inPlaceOfB(node);
            restored.setCut(false);
            a.join(terms, restored);
            for (TestSite site : List.of(restored, a)) {
                site.awaitLink(link -> link.getStopped() && link.getProblem().contains("has missed deletions"));
            }
            assertThat(a.keys()).isEqualTo(Map.of("stays", "1"));

            restored.join(terms.setKeys(Join.Keys.COPY), a);

            restored.awaitKeys(Map.of("stays", "1"));
            a.awaitCaughtUp();
            assertThat(a.keys()).isEqualTo(Map.of("stays", "1"));
        }
    }

    private TestSite inPlaceOfB(KvNode node) {
        soon().until(node::isLeader);
        String url = "http://127.0.0.1:" + node.clientAddresses().get(0).getPort();
        return b.through(node.channel()).at(List.of(url));
    }

    private static KvNode restore(Path backup, Path data) throws IOException {
        HostPort peer = new HostPort("127.0.0.1", TestPortAllocator.take(), false);
        new BackupRestorer("r", data, Map.of("r", peer), "restored", 0, false, false).from(backup);
        int clientPort = TestPortAllocator.take();
        return KvNode.start(NodeConfig.embedded(data)
                .memberOf("r", Map.of("r", peer.url()), "restored")
                .clientUrls("http://127.0.0.1:" + clientPort)
                .build());
    }

    @Test
    void metrics_ofAPrefixWithQuotes_haveAllThatAlertsAndDashboardAskFor() throws IOException {
        a = TestSite.of("a", clusters.get(0), "\"é\"/");
        b = TestSite.of("b", clusters.get(1), "\"é\"/");
        a.put("k", "1");
        b.put("k", "2");
        connect(a, b);
        awaitConflict(a, "a=1", "b=2");
        String asked = Files.readString(Path.of("../docs/alert-rules.yaml"))
                + Files.readString(Path.of("../docs/grafana-dashboard.json"));
        List<String> names = Pattern.compile("lockstep_share_[a-z_]+\\{")
                .matcher(asked)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertThat(names).hasSize(7);

        soon().untilAsserted(() -> {
            try (InputStream page =
                    URI.create(a.endpoints().get(0) + "/metrics").toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains(names)
                        .contains("lockstep_share_conflicts{prefix=\"\\\"é\\\"/\",rule=\"keep\"} 1.0")
                        .contains("lockstep_share_connected{peer=\"b\",prefix=\"\\\"é\\\"/\"} 1.0");
            }
        });
    }
}
