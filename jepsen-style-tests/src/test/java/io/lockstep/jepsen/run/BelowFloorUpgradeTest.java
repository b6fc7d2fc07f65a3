package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.lockstep.api.StatusResponse;
import io.lockstep.client.KvClient;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.state.apply.FeatureLevel;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster below the floor refuses a rolling upgrade, and each step that the refusal prints works. A client writes throughout. */
@Tag("full")
@Timeout(400)
final class BelowFloorUpgradeTest {
    private static final int MEMBERS = 3;
    private static final int LATE = MEMBERS - 1;
    private static final int WRITES_A_STEP = 10;
    /** These writes outlast several attempts of a member to connect. */
    private static final int WRITES_OF_TWO_SECONDS = 100;

    private static final long CALL_MILLIS = 30_000;

    @TempDir
    Path temp;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void firstRelease_afterAFullStop_isUpgradedByAMajority() throws Exception {
        olderRelease_afterAFullStop_isUpgradedByAMajority(Release.V0_1_0);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("io.lockstep.jepsen.run.Release#older")
    void olderRelease_afterAFullStop_isUpgradedByAMajority(Release release) throws Exception {
        ClassLoader old = classes(release);
        UpgradedSite cluster = start(old);
        assertRollingUpgradeIsRefused(cluster, old);

        cluster.stop();
        cluster.runToday(0);
        cluster.runToday(1);
        cluster.awaitWrites(WRITES_A_STEP);
        assertThat(status(cluster, 0).getFeatureLevel()).isEqualTo(FeatureLevel.FLOOR);
        assertHasAllWrites(cluster, 0);

        long revision = status(cluster, 0).getHeader().getRevision();
        cluster.runRelease(old, LATE);
        cluster.awaitWrites(WRITES_OF_TWO_SECONDS);
        assertThat(status(cluster, LATE).getHeader().getRevision())
                .as("a member of the old release is refused")
                .isLessThan(revision);

        cluster.runToday(LATE);
        finishAndCompare(cluster);
    }

    @Test
    void latestRelease_belowTheFloor_isUpgradedMemberByMemberOnceItHasFinished() throws Exception {
        ClassLoader latest = classes(Release.LATEST);
        UpgradedSite cluster = startUnfinished(latest);
        assertRollingUpgradeIsRefused(cluster, latest);

        cluster.finishUpgrade();

        for (int member = 0; member < MEMBERS; member++) {
            cluster.awaitReads();
            cluster.runToday(member);
            cluster.awaitWrites(WRITES_A_STEP);
        }
        assertThat(cluster.featureLevel()).isEqualTo(FeatureLevel.FLOOR);
        finishAndCompare(cluster);
    }

    /** An empty member has no data that could show the level. */
    @Test
    void newMember_ofAClusterOfTheLatestReleaseBelowTheFloor_raisesTheLevelAndServes() throws Exception {
        UpgradedSite cluster = startUnfinished(classes(Release.LATEST));
        String peerUrl = "http://127.0.0.1:" + TestPortAllocator.take();
        String clientUrl = "http://127.0.0.1:" + TestPortAllocator.take();
        MixedVersionsTest.until(
                () -> cluster.client.cluster().add(List.of(peerUrl), false).join() != null);
        Map<String, String> peers = cluster.peers();
        peers.put("new", peerUrl);

        open.push(KvNode.start(NodeConfig.embedded(temp.resolve("new"))
                .memberOf("new", peers, ReleasedNode.TOKEN)
                .joining()
                .clientUrls(clientUrl)
                .build()));

        try (KvClient client =
                KvClient.builder().endpoints(clientUrl).numberedWrites(false).build()) {
            MixedVersionsTest.until(
                    () -> client.keys().async().put("through", "new").join() != null);
        }
        assertHasAllWrites(cluster, 0);
        assertThat(cluster.featureLevel()).isEqualTo(FeatureLevel.FLOOR);
    }

    private ClassLoader classes(Release release) throws IOException {
        URLClassLoader classes = release.classes();
        open.addLast(classes);
        return classes;
    }

    private UpgradedSite start(ClassLoader release) throws Exception {
        UpgradedSite cluster = new UpgradedSite("m", MEMBERS, temp);
        open.push(cluster);
        for (int member = 0; member < MEMBERS; member++) {
            cluster.runRelease(release, member);
        }
        cluster.startWriter();
        cluster.awaitWrites(WRITES_A_STEP);
        cluster.awaitReads();
        return cluster;
    }

    /** Returns a cluster of the latest release whose upgrade from the first one was never finished. */
    private UpgradedSite startUnfinished(ClassLoader latest) throws Exception {
        UpgradedSite cluster = start(classes(Release.V0_1_0));
        cluster.stop();
        cluster.runRelease(latest);
        cluster.awaitWrites(WRITES_A_STEP);
        assertThat(cluster.featureLevel()).isLessThan(FeatureLevel.FLOOR);
        return cluster;
    }

    private static void assertRollingUpgradeIsRefused(UpgradedSite cluster, ClassLoader running) throws Exception {
        cluster.stop(0);
        Map<Path, HashCode> before = files(cluster.directory(0));

        assertThatThrownBy(() -> cluster.runToday(0))
                .hasMessageContainingAll("still runs an older release", "stop all members", "kv upgrade finish");

        assertThat(files(cluster.directory(0))).isEqualTo(before);
        cluster.runRelease(running, 0);
        cluster.awaitWrites(WRITES_A_STEP);
        assertHasAllWrites(cluster, 0);
    }

    private static Map<Path, HashCode> files(Path directory) throws IOException {
        Map<Path, HashCode> hashes = new HashMap<>();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Hashing.sha256().hashBytes(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private static void finishAndCompare(UpgradedSite cluster) throws Exception {
        cluster.finishUpgrade();
        cluster.awaitWrites(WRITES_A_STEP);
        cluster.stopWriter();
        cluster.awaitReads();
        assertThat(cluster.featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
        long revision = assertHasAllWrites(cluster, LATE);
        cluster.awaitReads();
        assertThat(cluster.direct.stream().map(member -> member.hash(revision)).distinct())
                .hasSize(1);
    }

    /** Returns the revision at which the member was read. */
    private static long assertHasAllWrites(UpgradedSite cluster, int member) throws CallException {
        Map<String, Long> acknowledged = Map.copyOf(cluster.acknowledged);
        NodeClient client = cluster.direct.get(member);
        Action read = new Action.Scan(UpgradedSite.PREFIX, Consistency.LINEARIZABLE);
        MixedVersionsTest.until(() -> client.perform(read, CALL_MILLIS).revision() > 0);
        var scan = client.perform(read, CALL_MILLIS);
        assertThat(scan.versions().stream().collect(Collectors.toMap(KeyVersion::key, KeyVersion::modRevision)))
                .containsAllEntriesOf(acknowledged);
        return scan.revision();
    }

    private static StatusResponse status(UpgradedSite cluster, int member) {
        return cluster.client
                .maintenance()
                .status(cluster.client.endpoints().get(member))
                .join();
    }
}
