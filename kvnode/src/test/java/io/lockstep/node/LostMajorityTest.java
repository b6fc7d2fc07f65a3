package io.lockstep.node;

import static io.lockstep.fixtures.Requests.getRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserListRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberRemoveRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.datadir.restore.BackupRestorerTest;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.SiteCalls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last member of a cluster gives a backup, or a cluster of one, with all that its log holds. */
@Tag("full")
class LostMajorityTest {
    private static final Recovery FORCE = new Recovery(true, false);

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

    /** Every acknowledged write of two members is in both logs. A crash keeps the newest ones out of the state. */
    private List<String> writeAndCrash() {
        nodes.found(Recovery.NONE, "a", "b");
        List<String> keys = IntStream.range(10, 40).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> nodes.put("b", key));
        nodes.crash("a", "b");
        return keys;
    }

    private Path backupOf(String name) throws IOException {
        Path file = temp.resolve("backup.db");
        try (OfflineMemberState member = OfflineMemberState.read(nodes.directory(name), temp);
                OutputStream out = Files.newOutputStream(file)) {
            member.writeTo(out);
        }
        return file;
    }

    private static Map<Path, Long> files(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.collect(
                    Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        }
    }

    @Test
    void forcedMember_keepsItsLogStopsThoseThatReturnAndIgnoresTheFlagLater() throws IOException {
        List<String> keys = writeAndCrash();
        EmbeddedConfig forced = nodes.settings("a", "a", "b").recovery(FORCE);

        nodes.start(forced);

        assertThat(nodes.keys("a")).isEqualTo(keys);
        nodes.awaitMembers("a", "a");
        nodes.start(nodes.settings("b", "a", "b"));
        await().atMost(NamedNodes.TIMEOUT).until(() -> !nodes.fatals.isEmpty());
        assertThat(nodes.fatals).singleElement().asString().contains("member b", "was removed");
        nodes.crash("b");
        assertThatThrownBy(() -> nodes.start(nodes.settings("b", "a", "b"))).hasMessageContaining("was removed");

        nodes.wipe("b");
        nodes.add("a", "b", false);
        nodes.start(nodes.settings("b", "a", "b").joining());
        assertThat(nodes.keys("b")).isEqualTo(keys);
        nodes.awaitMembers("a", "a", "b");
        nodes.crash("a", "b");
        nodes.start(forced);
        nodes.start(nodes.settings("b", "a", "b"));
        nodes.awaitMembers("a", "a", "b");

        // A member that has joined can be forced too.
        nodes.crash("a", "b");
        nodes.start(nodes.settings("b", "a", "b").recovery(FORCE));
        nodes.awaitMembers("b", "b");
        assertThat(nodes.keys("b")).isEqualTo(keys);
    }

    @Test
    void force_whileTheOthersHaveAMajority_isRefusedUntilAStartWithoutIt() {
        nodes.found(Recovery.NONE, "a", "b", "c");
        nodes.node("a").close();
        nodes.put("b", "k");

        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a", "b", "c").recovery(FORCE)))
                .hasMessageContaining("the cluster has a majority")
                .rootCause()
                .isInstanceOfSatisfying(
                        RaftStartException.class,
                        why -> assertThat(why.isFinal()).isTrue());
        nodes.crash("b", "c");
        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a", "b", "c").recovery(FORCE)))
                .hasMessageContainingAll("refused at an earlier start", "the cluster has a majority");

        nodes.start(nodes.settings("a", "a", "b", "c"));
        nodes.start(nodes.settings("b", "a", "b", "c"));
        assertThat(nodes.keys("a")).containsExactly("k");
        assertThat(nodes.directory("a").resolve("FORCED")).doesNotExist();
    }

    @Test
    void force_nextToASurvivor_isRefusedIfTheyAreAMajorityOrItHasMore() {
        nodes.found(Recovery.NONE, "a", "b", "c");
        nodes.add("a", "learner", true);
        nodes.start(nodes.settings("learner", "a", "b", "c", "learner").joining());
        nodes.awaitMembers("a", "a", "b", "c", "learner");
        nodes.crash("learner");
        nodes.put("a", "k");
        nodes.crash("b", "c");

        assertThatThrownBy(() -> nodes.start(nodes.settings("b", "a", "b", "c").recovery(FORCE)))
                .hasMessageContaining("are a majority: start without the flag");
        assertThatThrownBy(
                        () -> nodes.start(nodes.settings("learner", "learner").recovery(FORCE)))
                .hasMessageContaining("has entries up to");
    }

    @Test
    void force_ofTwoSurvivors_leavesOneClusterAndUsesNoRevisionTwice() throws IOException {
        nodes.found(Recovery.NONE, "a", "b", "c");
        nodes.put("a", "shared");
        nodes.keys("c");
        nodes.crash("c");
        long seen = nodes.put("a", "lost").getRevision();
        nodes.crash("a", "b");
        nodes.start(nodes.settings("c", "a", "b", "c").recovery(FORCE));
        long first = nodes.put("c", "first").getRevision();

        assertThat(first).isBetween(seen + 1_000_000_000, 99_999_999_999_999L);
        RangeRequest old = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("lost"))
                .setRevision(seen)
                .build();
        assertThatThrownBy(() -> nodes.kv("c").range(old)).hasMessageContaining("has been compacted");
        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a", "b", "c").recovery(FORCE)))
                .hasMessageContaining("has forced a new cluster already");

        nodes.crash("c");
        nodes.start(nodes.settings("b", "a", "b", "c").recovery(FORCE));
        assertThat(nodes.put("b", "second").getRevision()).isGreaterThan(first);
        nodes.start(nodes.settings("c", "a", "b", "c"));

        assertThat(nodes.awaitFatal()).contains("member c", "have both forced a new cluster");
        assertThat(nodes.keys("b")).containsExactly("lost", "second", "shared");
    }

    @Test
    void force_ofADirectoryThatWasJustRestoredForSeveral_isRefused() throws IOException {
        nodes.found(Recovery.NONE, "source");
        Path file = BackupRestorerTest.save(nodes.node("source").channel(), temp.resolve("backup.db"));
        nodes.restore(file, "a", "b");

        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a", "b").recovery(FORCE)))
                .hasMessageContaining("was restored for 2 members");
    }

    /** etcd #20893: a forced cluster kept its learner. The learner itself may be all that is left, too. */
    @Test
    void force_withALearner_leavesOneVoter() throws IOException {
        nodes.found(Recovery.NONE, "a");
        nodes.put("a", "k");
        for (String survivor : List.of("a", "b")) {
            nodes.add("a", "b", true);
            nodes.start(nodes.settings("b", "a", "b").joining());
            nodes.awaitMembers("a", "a", "b");
            nodes.awaitStale("b", "k");
            nodes.crash("a", "b");

            nodes.start(nodes.settings(survivor, "a", "b").recovery(FORCE));

            nodes.put(survivor, survivor);
            assertThat(nodes.members(survivor)).extracting(Member::getIsLearner).containsExactly(false);
            assertThat(nodes.keys(survivor)).contains("k");
            DurableFiles.delete(nodes.directory(survivor.equals("a") ? "b" : "a"));
        }
    }

    @Test
    void alarms_ofMembersThatAreRemovedOrForcedOut_areCleared() {
        nodes.found(Recovery.NONE, "a", "b", "c");
        long gone = nodes.node("c").inner().memberId();
        raise(gone, AlarmType.CORRUPT);
        nodes.crash("c");
        NamedNodes.served(() -> nodes.cluster("a")
                .memberRemove(MemberRemoveRequest.newBuilder().setID(gone).build()));
        nodes.put("a", "after the removal");

        raise(nodes.node("b").inner().memberId(), AlarmType.NOSPACE);
        raise(0, AlarmType.CORRUPT);
        nodes.crash("a", "b");
        nodes.start(nodes.settings("a", "a", "b", "c").recovery(FORCE));

        nodes.put("a", "after the force");
        assertThat(nodes.keys("a")).hasSize(2);
    }

    private void raise(long memberId, AlarmType kind) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(memberId)
                .setAlarm(kind)
                .build();
        NamedNodes.served(
                () -> MaintenanceGrpc.newBlockingStub(nodes.node("a").channel()).alarm(request));
    }

    @Test
    void forcedStandby_staysAStandby() throws IOException {
        nodes.found(Recovery.NONE, "source");
        Path file = BackupRestorerTest.save(nodes.node("source").channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = Map.of("a", HostPort.parse("peers", nodes.url("a")));
        List<String> source = List.of(nodes.url("unreachable"));
        new BackupRestorer("a", nodes.directory("a"), peers, "token", 0, false, false, source).from(file);

        nodes.start(nodes.settings("a", "a").recovery(FORCE));

        nodes.awaitMembers("a", "a");
        assertThatThrownBy(() -> nodes.kv("a").put(NamedNodes.put("k"))).hasMessageContaining("follows another one");
    }

    @Test
    void forcedSource_isStillFollowedByItsStandby() {
        EmbeddedConfig source = nodes.settings("a", "a").clientUrls(nodes.url("clients"));
        nodes.start(source);
        nodes.put("a", "before");
        try (EmbeddedCluster standby = EmbeddedCluster.start(1)) {
            SiteCalls.follow(standby, List.of(nodes.url("clients")), false);
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(standby.channel(0));
            RangeRequest after = getRequest("after");
            NamedNodes.served(() -> kv.range(after));
            nodes.crash("a");

            nodes.start(source.recovery(FORCE));
            long revision = nodes.put("a", "after").getRevision();

            assertThat(revision).isGreaterThan(1_000_000_000);
            assertThat(NamedNodes.served(() -> kv.range(after)).getKvs(0).getModRevision())
                    .isEqualTo(revision);
        }
    }

    /** As after a crash between receiving a snapshot and installing it. */
    @Test
    void backup_ofAStateThatIsOlderThanItsSnapshot_startsFromTheSnapshot() throws IOException {
        Path state = nodes.directory("b").resolve("state");
        nodes.found(Recovery.NONE, "a");
        nodes.put("a", "in the snapshot");
        nodes.add("a", "b", true);
        nodes.node("a")
                .faults()
                .cutOff(nodes.members("a").stream()
                        .filter(Member::getIsLearner)
                        .map(Member::getID)
                        .collect(Collectors.toSet()));
        nodes.start(nodes.settings("b", "a", "b").joining()).close();
        OfflineStateSummary.copy(state, temp.resolve("old"));
        nodes.node("a").faults().cutOff(Set.of());
        nodes.start(nodes.settings("b", "a", "b"));
        nodes.awaitMembers("a", "a", "b");
        nodes.put("a", "in the log");
        nodes.awaitStale("b", "in the log");
        nodes.crash("b");
        DurableFiles.delete(state);
        Files.move(temp.resolve("old"), state);

        assertThat(BackupReader.check(backupOf("b"), false).manifest().getKeys())
                .isEqualTo(2);
    }

    @Test
    void force_ofAnEmptyDirectory_isRefused() {
        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a").recovery(FORCE)))
                .hasMessageContaining("has none: check --data-dir");
    }

    /** A directory in the place of a temporary file stops the change after the state was swapped. */
    @Test
    void force_interruptedHalfWay_isCompletedByTheNextStart() throws IOException {
        List<String> keys = writeAndCrash();
        Path obstacle = Files.createDirectory(nodes.directory("a").resolve("FORMAT.tmp"));
        assertThatThrownBy(() -> nodes.start(nodes.settings("a", "a", "b").recovery(FORCE)))
                .hasMessageContaining("FORMAT.tmp");
        Files.delete(obstacle);
        assertThat(BackupReader.check(backupOf("a"), false).manifest().getKeys())
                .isEqualTo(keys.size());

        nodes.start(nodes.settings("a", "a", "b"));

        assertThat(nodes.keys("a")).isEqualTo(keys);
        nodes.awaitMembers("a", "a");
    }

    @Test
    void backup_ofAStoppedMember_hasUncommittedEntriesAndUsersAndLeavesItsFilesAlone() throws IOException {
        // With a long election timeout, the first leader stays, and accepts a write after the other member is gone.
        for (String name : List.of("a", "b")) {
            nodes.start(nodes.settings(name, "a", "b")
                    .recovery(Recovery.NONE)
                    .timing(Duration.ofMillis(50), Duration.ofSeconds(20)));
        }
        nodes.awaitMembers("a", "a", "b");
        String leader = nodes.node("a").isLeader() ? "a" : "b";
        assertThatThrownBy(() -> backupOf(leader)).hasMessageContaining("is in use");
        AuthUserAddRequest ann = AuthUserAddRequest.newBuilder()
                .setName("ann")
                .setPassword("secret")
                .build();
        NamedNodes.served(
                () -> AuthGrpc.newBlockingStub(nodes.node(leader).channel()).userAdd(ann));
        nodes.put(leader, "acknowledged");
        nodes.crash(leader.equals("a") ? "b" : "a");
        var maintenance = MaintenanceGrpc.newBlockingStub(nodes.node(leader).channel());
        long committed = maintenance.status(StatusRequest.getDefaultInstance()).getRaftIndex();
        Throwable outcome = catchThrowable(() -> {
            nodes.kv(leader).put(NamedNodes.put("unknown"));
        });
        long lastIndex = maintenance.status(StatusRequest.getDefaultInstance()).getRaftIndex();
        assertThat(lastIndex).as("set-up: the write is in the leader's log").isGreaterThan(committed);
        Metadata stale = new Metadata();
        stale.put(Metadata.Key.of("lockstep-min-revision", Metadata.ASCII_STRING_MARSHALLER), "1");
        Channel allowingStale = ClientInterceptors.intercept(
                nodes.node(leader).channel(), MetadataUtils.newAttachHeadersInterceptor(stale));
        BackupManifest served = BackupReader.check(
                        BackupRestorerTest.save(allowingStale, temp.resolve("served.db")), false)
                .manifest();
        nodes.crash(leader);
        Map<Path, Long> before = files(nodes.directory(leader));

        Path file = backupOf(leader);

        assertThat(outcome).isNotNull();
        assertThat(served.getUnconfirmed()).isTrue();
        assertThat(files(nodes.directory(leader))).isEqualTo(before);
        assertThat(BackupReader.check(file, false).manifest().getAppliedIndex()).isGreaterThanOrEqualTo(lastIndex);
        Map<String, HostPort> peers = Map.of("r", HostPort.parse("peers", nodes.url("r")));
        new BackupRestorer("r", nodes.directory("r"), peers, "token", 0, false, false).from(file);
        nodes.start(nodes.settings("r", "r"));
        assertThat(nodes.keys("r")).contains("acknowledged");
        assertThat(AuthGrpc.newBlockingStub(nodes.node("r").channel())
                        .userList(AuthUserListRequest.getDefaultInstance())
                        .getUsersList())
                .containsExactly("ann");
    }

    @Test
    void backup_ofALogThatHasLostItsTail_failsAndItsAdviceWorks() throws IOException {
        writeAndCrash();
        Path log = nodes.directory("a").resolve("raft/log");
        try (Stream<Path> files = Files.list(log)) {
            for (Path wal :
                    files.filter(file -> file.toString().endsWith(".segment")).toList()) {
                Files.write(wal, new byte[0]);
            }
        }

        assertThatThrownBy(() -> backupOf("a")).hasMessageContainingAll("is damaged", "move " + log + " away");

        Files.move(log, temp.resolve("damaged"));
        try (OfflineMemberState member = OfflineMemberState.read(nodes.directory("a"), temp)) {
            assertThat(member.hasLog()).isFalse();
        }
    }
}
