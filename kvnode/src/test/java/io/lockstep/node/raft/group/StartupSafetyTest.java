package io.lockstep.node.raft.group;

import static io.lockstep.node.raft.group.GroupSafetyTest.deleteTree;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Bytes;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.BootstrapProtocol;
import io.lockstep.node.raft.conversion.OldLog;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.node.raft.jraft.JRaftSystemProperties;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of one: everything that a single disk can do to a member before it starts. */
@Tag("full")
@Tag("core")
class StartupSafetyTest {
    @TempDir
    Path directory;

    @Test
    void member_withItsDisk_startsAgainAndHasEverything() throws Exception {
        try (TestCluster cluster = grown()) {
            Member node = cluster.nodes.get(0);
            node.start();
            cluster.leader();
            assertThat(node.state.values()).hasSize(20);
        }
    }

    @Test
    void logInRocksDb_isConverted_andOldReleasesAreExcluded() throws Exception {
        try (TestCluster cluster = grown()) {
            Member node = cluster.nodes.get(0);
            assertThat(node.state.excludesOldReleases).isFalse();
            OldLog.replaceSegments(node.config().logDirectory());
            node.start();
            cluster.commit("new");
            assertThat(node.state.values()).hasSize(21);
            assertThat(node.state.excludesOldReleases).isTrue();
            assertThat(node.config().logDirectory().toFile().list()).containsExactly("1.segment");
        }
    }

    @Test
    void voteFileMissing_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Files.delete(cluster.nodes.get(0).config().voteDirectory().resolve("raft_meta"));
            assertRefused(cluster, "no vote file", "vote twice");
        }
    }

    @Test
    void voteFileEmpty_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Files.write(cluster.nodes.get(0).config().voteDirectory().resolve("raft_meta"), new byte[0]);
            assertRefused(cluster, "vote file");
        }
    }

    @Test
    void logDirectoryGone_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            deleteTree(cluster.nodes.get(0).config().logDirectory());
            assertRefused(cluster, "has lost its files");
        }
    }

    @Test
    void logTailCut_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Path segment = segmentOf(cluster);
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.setLength(offsetOf("v18", segment));
            }
            assertRefused(cluster, "its tail is lost");
        }
    }

    /** Both are sound and fit each other, so only the mark shows that entries are missing. */
    @Test
    void olderLogAndState_areRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Member node = cluster.nodes.get(0);
            Path log = node.config().logDirectory();
            Path values = node.directory.resolve("state").resolve("values");
            Path olderLog = Files.createDirectory(directory.resolve("older"));
            try (Stream<Path> files = Files.list(log)) {
                for (Path file : files.toList()) {
                    Files.copy(file, olderLog.resolve(file.getFileName()));
                }
            }
            node.start();
            cluster.commit("newer");
            node.stop();
            deleteTree(log);
            Files.move(olderLog, log);
            Files.deleteIfExists(values);
            assertRefused(cluster, "its tail is lost");
        }
    }

    @Test
    void bitFlippedInTheMiddleOfTheLog_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            flipBit("v10", segmentOf(cluster));
            assertRefused(cluster, "Raft log", "can't be opened");
        }
    }

    @Test
    void bitFlippedInTheLastRecord_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            flipBit("v19", segmentOf(cluster));
            assertRefused(cluster, "This member must not start with this disk");
        }
    }

    @Test
    void stateAheadOfTheLog_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Member node = cluster.nodes.get(0);
            Path state = node.directory.resolve("state").resolve("values");
            Files.write(state, java.util.List.of("1000", "1"));
            assertRefused(cluster, "the state holds entries up to 1000");
        }
    }

    @Test
    void directoryOfAnotherMember_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Path format = cluster.nodes.get(0).directory.resolve("FORMAT");
            Files.writeString(format, Files.readString(format).replace("member-id=64", "member-id=65"));
            assertRefused(cluster, "belongs to member-id 65", "has member-id 64");
        }
    }

    @Test
    void directoryOfANewerFormat_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Path format = cluster.nodes.get(0).directory.resolve("FORMAT");
            Files.writeString(format, Files.readString(format).replace("format=1", "format=2"));
            assertRefused(cluster, "format 2", "start the newer version");
        }
    }

    @Test
    void raftDataWithoutIdentity_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Files.delete(cluster.nodes.get(0).directory.resolve("FORMAT"));
            assertRefused(cluster, "no FORMAT file");
        }
    }

    @Test
    void identityWithoutRaftData_isRefused() throws Exception {
        try (TestCluster cluster = grown()) {
            Path directory = cluster.nodes.get(0).directory;
            deleteTree(directory.resolve("raft"));
            deleteTree(directory.resolve("state"));
            assertRefused(cluster, "has lost", "This member must not start with this disk");
            assertThatThrownBy(cluster.nodes.get(0)::start)
                    .as("the folder's disk may be mounted late")
                    .isInstanceOfSatisfying(
                            RaftStartException.class,
                            why -> assertThat(why.isFinal()).isFalse());
        }
    }

    @Test
    void crashBeforeTheIdentityWasWritten_startsAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            BootstrapProtocol.open(cluster.nodes.get(0).config());
            cluster.startAll().commit("works");
        }
    }

    @Test
    void newDiskForTheRaftData_isEmpty() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            Files.createDirectories(
                    cluster.nodes.get(0).config().raftDirectory().resolve("lost+found"));
            cluster.startAll().commit("works");
        }
    }

    @Test
    void sameMemberTwiceInOneJvm_isRefused() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            Member node = cluster.nodes.get(0);
            assertThatThrownBy(() -> RaftGroup.start(node.config(), TestLoops.CLIENTS, node.callbacks()))
                    .isInstanceOf(RaftStartException.class)
                    .hasMessageContaining("already used in this process by member n0");
            // The first one is untouched.
            cluster.commit("still here");
        }
    }

    @Test
    void peerPortTaken_isRefusedWithTheAddress() throws Exception {
        TestCluster cluster = new TestCluster(directory, 1);
        int port = cluster.members.get(0).address().port();
        try (java.net.ServerSocket taken =
                new java.net.ServerSocket(port, 1, java.net.InetAddress.getByName("127.0.0.1"))) {
            assertRefused(cluster, "the peer port", Integer.toString(taken.getLocalPort()));
        }
        // And the address is free again for the next try.
        cluster.startAll().commit("works");
        cluster.close();
    }

    @Test
    void systemPropertySetOtherwise_isRefused() throws Exception {
        String name = "jraft.recyclers.maxCapacityPerThread";
        JRaftSystemProperties.apply();
        System.setProperty(name, "7");
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            assertRefused(cluster, name + " is \"7\": it must be \"0\"");
        } finally {
            System.setProperty(name, "0");
        }
    }

    /** Twenty committed values, all of them in the log only; stopped. */
    private TestCluster grown() throws Exception {
        TestCluster cluster = new TestCluster(directory, 1).startAll();
        cluster.commit("v", 20);
        await().until(() -> cluster.nodes.get(0).state.values().size() == 20);
        cluster.nodes.get(0).stop();
        return cluster;
    }

    private static void assertRefused(TestCluster cluster, String... texts) {
        Member node = cluster.nodes.get(0);
        assertThatThrownBy(node::start)
                .isInstanceOf(RaftStartException.class)
                .hasMessageContainingAll(texts)
                .message()
                .doesNotContain("\n");
        assertThat(node.group).isNull();
    }

    private static Path segmentOf(TestCluster cluster) {
        return cluster.nodes.get(0).config().logDirectory().resolve("1.segment");
    }

    private static int offsetOf(String value, Path segment) throws IOException {
        int offset = Bytes.indexOf(Files.readAllBytes(segment), value.getBytes(StandardCharsets.UTF_8));
        assertThat(offset).isPositive();
        return offset;
    }

    private static void flipBit(String ofValue, Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            long position = offsetOf(ofValue, segment);
            file.seek(position);
            int value = file.read();
            file.seek(position);
            file.write(value ^ 0x10);
        }
    }
}
