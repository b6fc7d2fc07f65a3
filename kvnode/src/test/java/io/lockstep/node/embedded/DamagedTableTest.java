package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.restore.BackupRestorerTest;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import io.lockstep.node.state.storage.SstVerifier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk changes a byte in a table. No copy is made of that, and the member does not stay healthy. */
@Tag("full")
public class DamagedTableTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path temp;

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel channel) {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static void put(Channel channel, int key) {
        byte[] value = new byte[20_000];
        new Random(key).nextBytes(value);
        kv(channel).put(putRequest("k" + key, ByteString.copyFrom(value)));
    }

    /** Leaves the values in one table. */
    public static void fill(Channel channel) {
        for (int key = 0; key < 10; key++) {
            put(channel, key);
        }
        maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
    }

    /** Flips a bit in the middle of the largest table below the directory. A second call undoes that. */
    public static void flip(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            flipIn(files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow());
        }
    }

    private static void flipIn(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(bytes.length() / 2);
            int before = bytes.read();
            bytes.seek(bytes.length() / 2);
            bytes.write(before ^ 1);
        }
    }

    private static Path directory(EmbeddedCluster cluster, int node) {
        return cluster.directory().resolve("n" + (node + 1));
    }

    private static List<AlarmMember> alarms(Channel channel) {
        return maintenance(channel).alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
    }

    private static void awaitCorrupt(KvNode node) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(alarms(node.channel()))
                        .containsExactly(AlarmMember.newBuilder()
                                .setMemberID(node.memberId())
                                .setAlarm(AlarmType.CORRUPT)
                                .build()));
    }

    @Test
    void leader_withADamagedTable_makesNoBackupAndHandsOver_whileTheOthersContinue() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            int leader = cluster.awaitLeader();
            Channel other = cluster.channel((leader + 1) % 3);
            fill(cluster.channel(leader));
            flip(directory(cluster, leader).resolve("state"));

            assertThatThrownBy(() -> BackupRestorerTest.save(cluster.channel(leader), temp.resolve("bad.db")))
                    .hasMessageStartingWith("DATA_LOSS: lockstep: this member's files are damaged");

            awaitCorrupt(cluster.node(leader));
            await().atMost(TIMEOUT).until(() -> cluster.leader().orElse(leader) != leader);
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> put(other, 10));
            assertThat(alarms(other)).isEmpty();
            assertThat(BackupRestorerTest.save(other, temp.resolve("good.db"))).isNotEmptyFile();
        }
    }

    @Test
    void damage_foundByARead_outlastsARestart_untilTheFileIsHealthyAgain() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            Path directory = directory(cluster, 0);
            fill(cluster.channel(0));
            cluster.stop(0);
            flip(directory.resolve("state"));
            assertThatThrownBy(() -> OfflineMemberState.read(directory, temp))
                    .hasMessageContainingAll("is damaged", ".sst", "another member");

            cluster.restart(0);
            RangeRequest.Builder keys = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0"));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> alarms(cluster.channel(0)).isEmpty());
            assertThatThrownBy(() -> kv(cluster.channel(0))
                            .range(keys.clone()
                                    .setRangeEnd(ByteString.copyFromUtf8("l"))
                                    .build()))
                    .hasMessageContaining("see this member's log");
            awaitCorrupt(cluster.node(0));

            cluster.stop(0);
            cluster.restart(0);
            awaitCorrupt(cluster.node(0));
            assertThat(kv(cluster.channel(0)).range(keys.build()).getCount()).isOne();

            cluster.stop(0);
            flip(directory.resolve("state"));
            cluster.restart(0);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> alarms(cluster.channel(0)).isEmpty());
        }
    }

    @Test
    void listOfTables_damaged_isFoundToo() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            fill(cluster.channel(0));
            cluster.stop(0);
            Path database = directory(cluster, 0).resolve("state/db-1");
            SstVerifier.verify(database);
            flipIn(database.resolve(
                    Files.readString(database.resolve("CURRENT")).strip()));
            assertThatThrownBy(() -> SstVerifier.verify(database)).isInstanceOf(SstVerifier.Damaged.class);
        }
    }

    @Test
    void newMember_ofALeaderWithADamagedTable_refusesItsSnapshot_andTheLeaderFindsOut() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                JoiningNodes joiningNodes = new JoiningNodes(cluster)) {
            // The damage is in history, which nothing else reads.
            fill(cluster.channel(0));
            kv(cluster.channel(0))
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setRangeEnd(ByteString.copyFromUtf8("l"))
                            .build());
            maintenance(cluster.channel(0)).defragment(DefragmentRequest.getDefaultInstance());
            flip(directory(cluster, 0).resolve("state"));

            JoiningNodes.add(cluster.channel(0), joiningNodes.newPeerUrl("n2"), true);
            joiningNodes.start("n2");

            awaitCorrupt(cluster.node(0));
            Path snapshots = joiningNodes.directory("n2").resolve("raft/snapshot");
            await().during(Duration.ofSeconds(2))
                    .atMost(TIMEOUT)
                    .until(() -> SnapshotFiles.newestIn(snapshots).isEmpty());
            assertThat(joiningNodes.fatals).isEmpty();
        }
    }
}
