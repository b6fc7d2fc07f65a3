package io.lockstep.node;

import static io.lockstep.node.NamedNodes.TIMEOUT;
import static io.lockstep.node.NamedNodes.served;
import static io.lockstep.node.StoredClusters.MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that a release has left in an awkward state opens whole. {@link StoredClusters} describes the samples. */
@Tag("full")
@Tag("core")
class StoredClustersTest {
    private static final String TAILS = "/stored-tails-by-03def75.zip.gz";
    private static final String STANDBY = "/stored-standby-by-75af710.zip.gz";
    private static final String POWER_CUT = "/stored-power-cut-by-1d1bc3a.zip.gz";
    private static final String UNFINISHED = "/stored-unfinished-by-90336de.zip.gz";

    private static final List<String> ACKNOWLEDGED = List.of("fruit", "jobs/holder", "late");

    @TempDir
    Path temp;

    private NamedNodes nodes;

    /** Waits for any other JVM that runs these samples on this machine. */
    @BeforeAll
    static void claimPorts() {
        for (int port : StoredClusters.PORTS.values().stream().sorted().toList()) {
            await("port " + port)
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> TestPortAllocator.claim(port));
        }
    }

    @AfterAll
    static void releasePorts() {
        StoredClusters.PORTS.values().forEach(TestPortAllocator::release);
    }

    @BeforeEach
    void createNodes() {
        nodes = new NamedNodes(temp);
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void uncommittedTails_allMembersStart_agreeOnOneLog() throws IOException {
        unpack(TAILS);
        MEMBERS.forEach(this::startMember);

        nodes.put("m1", "new");

        // Whether the put of "undecided" is committed depends on who wins the election.
        assertThat(nodes.keys("m1"))
                .filteredOn(key -> !key.equals("undecided"))
                .containsExactly("fruit", "jobs/holder", "late", "new");
        assertMembersAgreeAndAreWhole();
    }

    /** If m2 runs, it has the longest log and commits its tail. Otherwise its tail is replaced when it joins. */
    @ParameterizedTest
    @CsvSource({"m1, true", "m2, false", "m3, true"})
    void uncommittedTails_oneMemberIsMissing_theOthersServeAndItJoinsLater(String missing, boolean commitsTail)
            throws IOException {
        unpack(TAILS);
        List<String> majority =
                MEMBERS.stream().filter(name -> !name.equals(missing)).toList();
        majority.forEach(this::startMember);
        nodes.put(majority.get(0), "new");
        assertWhole(majority.get(1));

        startMember(missing);

        assertThat(nodes.keys(missing))
                .isEqualTo(
                        commitsTail
                                ? List.of("fruit", "jobs/holder", "late", "new", "undecided")
                                : List.of("fruit", "jobs/holder", "late", "new"));
        assertMembersAgreeAndAreWhole();
        assertCountsForTheMajority(missing, majority.get(0));
    }

    @Test
    void unfinishedUpgrade_allMembersStart_opensWhole() throws IOException {
        unpack(UNFINISHED);
        MEMBERS.forEach(this::startMember);

        assertThat(nodes.keys("m3")).isEqualTo(ACKNOWLEDGED);
        nodes.put("m3", "new");

        assertMembersAgreeAndAreWhole();
    }

    /** Without m2, there is no majority until m3 has received the snapshot that the release has left at m1. */
    @ParameterizedTest
    @ValueSource(strings = {"m2", "m3"})
    void unfinishedUpgrade_oneMemberIsMissing_theOthersServeAndItJoinsLater(String missing) throws IOException {
        unpack(UNFINISHED);
        MEMBERS.stream().filter(name -> !name.equals(missing)).forEach(this::startMember);
        nodes.put("m1", "new");

        startMember(missing);

        assertThat(nodes.keys(missing)).containsExactly("fruit", "jobs/holder", "late", "new");
        assertMembersAgreeAndAreWhole();
        assertCountsForTheMajority(missing, "m1");
    }

    @Test
    void standby_afterACrash_keepsItsKeysAndFollowsAgain() throws IOException {
        unpack(STANDBY);
        NodeConfig config = StoredClusters.site(temp, "standby").build();
        Channel standby = nodes.start(config).channel();
        nodes.awaitStale(config.name(), "jobs/holder");

        try (KvNode source = KvNode.start(StoredClusters.site(temp, "source").build())) {
            served(() -> KVGrpc.newBlockingStub(source.channel()).put(NamedNodes.put("new")));

            StoredDataTest.holdsWhatWasAcknowledged(source.channel());
            assertThat(nodes.keys(config.name())).containsExactly("fruit", "jobs/holder", "late", "new");
            // The standby's history begins with its copy, at revision 7.
            for (long revision : List.of(7L, 8L, 9L, 0L)) {
                assertThat(served(() -> StoredDataTest.keys(standby, revision)))
                        .isEqualTo(StoredDataTest.keys(source.channel(), revision));
            }
            StoredDataTest.holdsTheLease(standby);
            assertThatThrownBy(() -> StoredSample.put(standby, "own", "1", 0))
                    .hasMessageContaining("this site follows another one");
        }
    }

    @Test
    void powerCut_duringAnAppend_losesOnlyThatAppend() throws IOException {
        unpack(POWER_CUT);
        NodeConfig config =
                NodeConfig.embedded(temp.resolve("member")).clientUrls().build();
        KvNode first = nodes.start(config);
        assertThat(nodes.keys(config.name())).isEqualTo(ACKNOWLEDGED);
        nodes.put(config.name(), "new");
        first.faults().crash();

        nodes.start(config);

        assertThat(nodes.keys(config.name())).containsExactly("fruit", "jobs/holder", "late", "new");
        StoredDataTest.holdsWhatWasAcknowledged(channel(config.name()));
    }

    private void unpack(String sample) throws IOException {
        StoredDataTest.unpack(sample, "", temp);
    }

    private void startMember(String name) {
        nodes.start(StoredClusters.member(temp, name));
    }

    private Channel channel(String name) {
        return nodes.node(name).channel();
    }

    private void assertMembersAgreeAndAreWhole() {
        List<String> keys = served(() -> StoredDataTest.keys(channel("m1"), 0));
        for (String name : MEMBERS) {
            assertThat(served(() -> StoredDataTest.keys(channel(name), 0)))
                    .as(name)
                    .isEqualTo(keys);
            assertWhole(name);
        }
    }

    /** Retries, because a cluster on a loaded machine may be without a leader for a moment. */
    private void assertWhole(String name) {
        await(name)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> StoredDataTest.holdsWhatWasAcknowledged(channel(name)));
    }

    /** Restarts the member first, so that what it has stored since it joined is read again. */
    private void assertCountsForTheMajority(String name, String other) {
        List<String> before = nodes.keys(name);
        nodes.crash(name, other);
        startMember(name);
        nodes.put(name, "without " + other);
        assertThat(nodes.keys(name))
                .containsAll(before)
                .endsWith("without " + other)
                .hasSize(before.size() + 1);
        assertWhole(name);
    }
}
