package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.StatusRequest;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.datadir.restore.BackupRestorerTest;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members return with an older disk, with the disk of another history, or with other names and addresses. */
@Tag("full")
class ReturningMemberTest {
    private static final String[] ALL = {"a", "b", "c"};

    @TempDir
    Path temp;

    private NamedNodes nodes;

    @BeforeEach
    void found() {
        nodes = new NamedNodes(temp);
        nodes.found(Recovery.NONE, ALL);
        nodes.put("a", "old");
        Stream.of(ALL).forEach(nodes::keys);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private void start(String... names) {
        Stream.of(names).forEach(name -> nodes.start(nodes.settings(name, ALL)));
    }

    /** Writes, and waits until the witness has saved that the others have applied the write in their current runs. */
    private void putAndReport(String key, String witness, String... others) {
        nodes.put(witness, key);
        long index = MaintenanceGrpc.newBlockingStub(nodes.node(witness).channel())
                .status(StatusRequest.getDefaultInstance())
                .getRaftAppliedIndex();
        for (String other : others) {
            long id = nodes.node(other).inner().memberId();
            await().atMost(NamedNodes.TIMEOUT)
                    .until(() -> remembered(witness, id).getIndex() >= index);
        }
    }

    private Progress remembered(String witness, long memberId) throws IOException {
        byte[] file = Files.readAllBytes(nodes.directory(witness).resolve("raft/runs"));
        return RunRecord.parseFrom(Arrays.copyOf(file, file.length - Integer.BYTES))
                .getPeersOrDefault(memberId, Progress.getDefaultInstance());
    }

    @Test
    void member_rolledBackWithinOneRun_stopsAndDoesNotStartWhileItsWitnessIsAway() throws IOException {
        nodes.crash("b", "c");
        nodes.copy("c", "copy");
        start("c");
        // The copy now looks like a snapshot of the machine, taken just after this start.
        Files.copy(
                nodes.directory("c").resolve("raft/runs"),
                nodes.directory("copy").resolve("raft/runs"),
                StandardCopyOption.REPLACE_EXISTING);
        putAndReport("new", "a", "c");
        nodes.crash("a");
        nodes.setBack("c", "copy");

        start("a", "c");

        assertThat(nodes.awaitFatal()).contains("member c", "is an older copy", "lacks entries");
        nodes.crash("a", "c");
        assertThatThrownBy(() -> start("c")).hasMessageContainingAll("is an older copy", "An earlier start found");
        start("a", "b");
        assertThat(nodes.keys("b")).containsExactly("new", "old");
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void member_whoseOthersWereRolledBackAndContinued_stopsAndCanBeForced() throws IOException {
        nodes.crash(ALL);
        nodes.copy("a", "copy of a");
        nodes.copy("b", "copy of b");
        start(ALL);
        putAndReport("only at c", "c", "a", "b");
        nodes.crash("c");
        nodes.setBack("a", "copy of a");
        nodes.setBack("b", "copy of b");
        start("a", "b");
        nodes.put("a", "other");

        start("c");

        assertThat(nodes.awaitFatal()).contains("member c", "has another history", "start number 2");
        assertThat(nodes.keys("b")).containsExactly("old", "other");
        assertThat(nodes.fatals).isEmpty();
        nodes.crash(ALL);
        nodes.start(nodes.settings("c", ALL).recovery(new Recovery(true, false)));
        assertThat(nodes.keys("c")).containsExactly("old", "only at c");
    }

    @Test
    void member_ofAnEarlierRestoreOfTheSameFile_stopsAndTheClusterContinues() throws IOException {
        Path backup = BackupRestorerTest.save(nodes.node("a").channel(), temp.resolve("backup.db"));
        restore(backup);
        putAndReport("first", "c", "a", "b");
        nodes.crash("c");
        nodes.copy("c", "first");
        restore(backup);
        putAndReport("second", "a", "c");
        nodes.setBack("c", "first");

        start("c");

        assertThat(nodes.awaitFatal()).contains("member c", "has another history");
        nodes.put("a", "third");
        assertThat(nodes.keys("b")).containsExactly("old", "second", "third");
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void member_rolledBackToWhenItWasAlone_stopsAndSaysHowToSaveItsWrites() throws IOException {
        nodes.found(Recovery.NONE, "x");
        nodes.crash("x");
        nodes.copy("x", "alone");
        nodes.start(nodes.settings("x", "x"));
        nodes.add("x", "y", false);
        nodes.start(nodes.settings("y", "x", "y").joining());
        nodes.awaitMembers("y", "x", "y");
        nodes.crash("y");
        nodes.setBack("x", "alone");
        nodes.start(nodes.settings("x", "x"));
        nodes.put("x", "apart");

        nodes.start(nodes.settings("y", "x", "y"));

        assertThat(nodes.awaitFatal())
                .contains(
                        "rolled back to when it was alone",
                        "may hold writes that the cluster lacks",
                        "kv snapshot save");
    }

    /** Starts a copy of a member that is down, at an address that no member knows. */
    private KvNode startClone(String name) throws IOException {
        nodes.copy(name, "clone");
        return nodes.start(NodeConfig.embedded(nodes.directory("clone"))
                .memberOf("clone", nodes.urls("clone"), "token")
                .clientUrls()
                .timing(Duration.ofMillis(50), Duration.ofMillis(500)));
    }

    @Test
    void member_whoseCloneRanWhereNobodyReachedIt_continues() throws IOException {
        long id = nodes.node("c").inner().memberId();
        nodes.node("c").close();
        nodes.put("a", "new");
        startClone("c");
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(20))
                .until(() -> remembered("a", id).getRun() <= 1);
        nodes.crash("clone");

        start("c");

        assertThat(nodes.keys("c")).containsExactly("new", "old");
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void clone_withTheLongestLog_isNotElected_andTheOriginalContinues() throws IOException {
        List<String> byLog = Stream.of(ALL)
                .sorted(Comparator.comparing(name -> nodes.node(name).isLeader()))
                .toList();
        byLog.forEach(nodes::crash);
        String witness = byLog.get(0);
        String original = byLog.get(2);
        long id = startClone(original).inner().memberId();
        start(witness);
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(20))
                .until(() -> nodes.node(witness).inner().leaderId() != id
                        && remembered(witness, id).getRun() <= 1);
        nodes.crash("clone");

        start(original);

        assertThat(nodes.keys(original)).containsExactly("old");
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void member_restoredAgainWhileItsClusterRuns_stops_andIsReplacedAsAdvised() throws IOException {
        Path backup = BackupRestorerTest.save(nodes.node("a").channel(), temp.resolve("backup.db"));
        Recovery replace = new Recovery(false, true);
        for (String name : ALL) {
            nodes.wipe(name);
        }
        nodes.restore(backup, ALL);
        nodes.copy("c", "unused");
        nodes.found(replace, ALL);
        nodes.put("c", "new");
        nodes.setBack("c", "unused");

        nodes.start(nodes.settings("c", ALL).recovery(replace));

        assertThat(nodes.awaitFatal()).contains("was restored or recovered again", "away, and start the node again");
        nodes.wipe("c");
        nodes.start(nodes.settings("c", ALL).recovery(replace));
        assertThat(nodes.keys("c")).containsExactly("new", "old");
    }

    private void restore(Path backup) throws IOException {
        for (String name : ALL) {
            nodes.wipe(name);
        }
        nodes.restore(backup, ALL);
        start(ALL);
    }

    @Test
    void runs_withAFlippedBit_refuseTheStartAndAccuseNobody() throws IOException {
        nodes.crash("c");
        Path file = nodes.directory("c").resolve("raft/runs");
        byte[] content = Files.readAllBytes(file);
        content[content.length - Integer.BYTES - 1] ^= 64;
        Files.write(file, content);

        assertThatThrownBy(() -> start("c")).hasMessageContaining("runs is damaged");
    }

    /** ZooKeeper PR 2141: a crash just after a new log file was created left a member that could not start. */
    @Test
    void members_withAnEmptyNewestLogFile_startWithAllWrites() throws IOException {
        nodes.crash(ALL);
        for (String name : ALL) {
            Files.createFile(nodes.directory(name).resolve("raft/log/2.segment.tmp"));
        }

        start(ALL);

        nodes.put("a", "new");
        assertThat(nodes.keys("c")).containsExactly("new", "old");
    }

    /** Vault #10620: a node that joined under the leader's name took the leader's place, and ended the cluster. */
    @Test
    void newMember_withTheLeadersName_isAMemberOfItsOwn() {
        String leader = NamedNodes.served(() -> Stream.of(ALL)
                .filter(name -> nodes.node(name).isLeader())
                .findAny()
                .orElseThrow());
        String other = leader.equals("a") ? "b" : "a";
        nodes.add("a", "d", false);
        EmbeddedConfig namesake = NodeConfig.embedded(nodes.directory("d"))
                .memberOf(leader, Map.of(leader, nodes.url("d"), other, nodes.url(other)), "token")
                .clientUrls()
                .recovery(new Recovery(false, true))
                .joining();

        try (KvNode joined = KvNode.start(namesake.build(), (what, cause) -> nodes.fatals.add(what))) {
            nodes.awaitMembers(leader, "a", "b", "c", leader);
            nodes.put(leader, "new");

            assertThat(nodes.members(other))
                    .extracting(Member::getID)
                    .doesNotHaveDuplicates()
                    .contains(joined.inner().memberId());
            assertThat(nodes.fatals).isEmpty();
        }
    }

    /** Vault #8489: after all addresses had changed, the members could not be brought together again. */
    @Test
    void members_whoseAddressesHaveAllChanged_continueFromOneThatIsForced() throws IOException {
        nodes.crash(ALL);
        nodes.renumber(ALL);

        nodes.start(nodes.settings("a", ALL).recovery(new Recovery(true, false)));
        nodes.awaitMembers("a", "a");
        DurableFiles.delete(nodes.directory("b"));
        nodes.add("a", "b", false);
        nodes.start(nodes.settings("b", "a", "b").joining());

        assertThat(nodes.keys("b")).containsExactly("old");
        assertThat(nodes.members("b"))
                .flatExtracting(Member::getPeerURLsList)
                .containsExactlyInAnyOrder(nodes.url("a"), nodes.url("b"));
    }
}
