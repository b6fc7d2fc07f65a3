package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.Member;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.directory.UnfinishedRestore;
import io.lockstep.node.datadir.restore.BackupCommands;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.datadir.restore.BackupRestorerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A member is who its data directory says, whatever the settings say by now. */
@Tag("full")
class StoredIdentityTest {
    @TempDir
    Path temp;

    private NamedNodes nodes;

    @BeforeEach
    void open() {
        nodes = new NamedNodes(temp);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static NodeConfig flags(String... arguments) {
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags).parseArgs(arguments);
        return flags.toConfig();
    }

    private Path backup() throws IOException {
        nodes.found(Recovery.NONE, "source");
        nodes.put("source", "k");
        return BackupRestorerTest.save(nodes.node("source").channel(), temp.resolve("backup.db"));
    }

    private void restore(Path file, String name, String... cluster) throws IOException {
        Map<String, HostPort> peers = new TreeMap<>();
        nodes.urls(cluster).forEach((member, url) -> peers.put(member, HostPort.parse("peers", url)));
        new BackupRestorer(name, nodes.directory(name), peers, "token", 0, false, false).from(file);
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void founder_withAnotherListTokenAndName_isTheSameMember() {
        nodes.found(Recovery.NONE, "a");
        ResponseHeader before = nodes.put("a", "k");
        nodes.add("a", "b", true);
        nodes.node("a").close();

        nodes.start(flags(
                "--name=renamed",
                "--data-dir=" + nodes.directory("a"),
                "--listen-client-urls=" + nodes.url("clients"),
                "--listen-peer-urls=" + nodes.url("a"),
                "--initial-advertise-peer-urls=" + nodes.url("elsewhere"),
                "--initial-cluster=b=" + nodes.url("b"),
                "--initial-cluster-token=other"));

        ResponseHeader after = nodes.put("renamed", "l");
        assertThat(after.getClusterId()).isEqualTo(before.getClusterId());
        assertThat(after.getMemberId()).isEqualTo(before.getMemberId());
        assertThat(nodes.keys("renamed")).containsExactly("k", "l");
        assertThat(nodes.members("renamed"))
                .flatExtracting(Member::getPeerURLsList)
                .containsExactlyInAnyOrder(nodes.url("a"), nodes.url("b"));
        nodes.node("renamed").close();
        assertThatThrownBy(() ->
                        nodes.start(NodeConfig.embedded(nodes.directory("a")).memberOf("b", nodes.urls("b"), "token")))
                .hasMessageContaining("is another member's address");
    }

    @Test
    void firstStart_withAWrongList_canBeRepeatedWithTheRightOne() {
        nodes.start(nodes.settings("a", "a", "mistyped")).close();

        nodes.found(Recovery.NONE, "a");

        assertThat(nodes.put("a", "k").getRevision()).isEqualTo(2);
    }

    @Test
    void loneMember_atAnotherAddressAfterACrash_keepsItsWritesAndCanGrow() {
        nodes.found(Recovery.NONE, "a");
        ResponseHeader before = nodes.put("a", "k");
        nodes.crash("a");

        nodes.start(NodeConfig.embedded(nodes.directory("a"))
                .memberOf("moved", nodes.urls("moved"), "token")
                .clientUrls());

        ResponseHeader after = nodes.put("moved", "l");
        assertThat(after.getClusterId()).isEqualTo(before.getClusterId());
        assertThat(after.getMemberId()).isEqualTo(before.getMemberId());
        assertThat(after.getRaftTerm()).isGreaterThan(before.getRaftTerm());
        nodes.add("moved", "b", false);
        nodes.start(nodes.settings("b", "moved", "b").joining());
        assertThat(nodes.keys("b")).containsExactly("k", "l");
    }

    @Test
    void loneMember_givenOtherMembers_startsOnlyOnceTheyAreAdded() {
        nodes.found(Recovery.NONE, "a");
        nodes.put("a", "k");
        nodes.crash("a");

        for (String name : List.of("a", "moved")) {
            assertThatThrownBy(() -> nodes.start(NodeConfig.embedded(nodes.directory("a"))
                            .memberOf(name, nodes.urls(name, "b", "c"), "token")
                            .clientUrls()))
                    .hasMessageContainingAll("--initial-cluster lists 3 members", "a separate cluster of one");
        }

        nodes.start(nodes.settings("a", "a"));
        nodes.add("a", "b", true);
        nodes.crash("a"); // only the log has the new member
        nodes.start(nodes.settings("a", "a", "b"));
        assertThat(nodes.keys("a")).containsExactly("k");
    }

    @Test
    void memberRestoredAlone_givenAnotherAddressAndOtherMembers_isRefused() throws IOException {
        restore(backup(), "a", "a");

        assertThatThrownBy(() -> nodes.start(NodeConfig.embedded(nodes.directory("a"))
                        .memberOf("moved", nodes.urls("moved", "b"), "token")
                        .clientUrls()))
                .hasMessageContaining("a separate cluster of one");
    }

    @Test
    void restoredMembers_startedWithOtherSettings_bootstrapTheClusterOfTheRestore() throws IOException {
        Path file = backup();
        restore(file, "a", "a", "b");
        restore(file, "b", "a", "b");

        nodes.start(
                nodes.settings("a", "a").memberOf("a", nodes.urls("a"), "mine").joining());
        nodes.start(flags(
                "--name=b",
                "--data-dir=" + nodes.directory("b"),
                "--listen-client-urls=" + nodes.url("clients"),
                "--listen-peer-urls=" + nodes.url("b"),
                "--initial-advertise-peer-urls=http://0.0.0.0:2380",
                "--initial-cluster-token=token"));

        nodes.awaitMembers("a", "a", "b");
        assertThat(nodes.keys("b")).containsExactly("k");
    }

    @Test
    void restore_interrupted_keepsTheNodeFromStartingAndCanBeRepeated() throws IOException {
        Path file = backup();
        Path left = nodes.directory("a");
        UnfinishedRestore running = UnfinishedRestore.begin(temp.resolve("running"));
        try (running;
                Stream<Path> files = Files.list(temp.resolve("running"))) {
            Files.createDirectories(left.resolve("state/db-1"));
            for (Path each : files.toList()) {
                Files.createFile(left.resolve(each.getFileName()));
            }
            assertThatThrownBy(() -> restore(file, "running", "running")).hasMessageContaining("is in use");
        }

        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a"))).hasMessageContaining("was interrupted");

        restore(file, "a", "a");
        nodes.start(nodes.settings("a", "a"));
        assertThat(nodes.keys("a")).containsExactly("k");
    }

    @Test
    void restore_withASettingsFile_takesItsValuesAndClosesTheDirectory() throws IOException {
        Path file = backup();
        Path prepared = Files.createDirectory(nodes.directory("a"));
        Files.setPosixFilePermissions(prepared, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path settings = Files.write(
                temp.resolve("lockstep.yaml"), List.of("name: a", "data-dir: " + prepared, "log-level: warn"));

        assertThat(BackupCommands.run("restore", file.toString(), "--config-file", settings.toString()))
                .isZero();
        restore(file, "b", "b");

        assertThat(permissions(prepared)).isEqualTo("rwx------");
        assertThat(permissions(nodes.directory("b"))).isEqualTo("rwx------");
        nodes.start(nodes.settings("a", "a"));
        assertThat(nodes.keys("a")).containsExactly("k");
        assertThat(nodes.members("a").get(0).getPeerURLsList()).containsExactly(nodes.url("a"));
    }

    @Test
    void dataDirectory_sharedWithOtherFiles_keepsItsModeAndHidesTheData() throws IOException {
        Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createFile(temp.resolve("notes"));

        DataDirectory.create(temp);

        assertThat(permissions(temp)).isEqualTo("rwxr-xr-x");
        assertThat(permissions(temp.resolve("state"))).isEqualTo("rwx------");
        assertThat(permissions(temp.resolve("raft"))).isEqualTo("rwx------");
    }
}
