package io.lockstep.node.serve.upkeep;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.embedded.EmbeddedClusterBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills small file systems, which each test mounts for itself. */
@Tag("full")
class FullDiskTest {
    private static final String NO_SPACE = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    Path folder;

    private final Random random = new Random(1);
    private Path disk;
    private EmbeddedCluster cluster;

    private void start(Path mountPoint, long minFreeBytes) throws Exception {
        start(mountPoint, minFreeBytes, EmbeddedCluster.builder(1));
    }

    private void start(Path mountPoint, long minFreeBytes, EmbeddedClusterBuilder builder) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Files.createDirectories(mountPoint);
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mountPoint.toString()), "needs to mount");
        disk = mountPoint;
        cluster = builder.directory(folder)
                .upkeep(Upkeep.DEFAULT.withMinFreeBytes(minFreeBytes))
                .start();
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    @AfterEach
    void stop() throws Exception {
        try (EmbeddedCluster _ = cluster) {
            if (disk != null) {
                Files.deleteIfExists(disk.resolve("filler"));
            }
        } finally {
            assertThat(disk == null || run("umount", "-l", disk.toString())).isTrue();
        }
    }

    private void fill() throws IOException {
        defragment(); // so that no flush is in progress
        assertThatThrownBy(() -> Files.write(disk.resolve("filler"), new byte[64 << 20]))
                .isInstanceOf(IOException.class);
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(cluster.channel(0));
    }

    private PutRequest put(int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return putRequest(KEY, ByteString.copyFrom(value));
    }

    private int storedBytes() {
        return kv().range(RangeRequest.newBuilder().setKey(KEY).build())
                .getKvs(0)
                .getValue()
                .size();
    }

    private void defragment() {
        MaintenanceGrpc.newBlockingStub(cluster.channel(0)).defragment(DefragmentRequest.getDefaultInstance());
    }

    private void awaitWarning(String text) {
        await().untilAsserted(() -> assertThat(MaintenanceGrpc.newBlockingStub(cluster.channel(0))
                        .status(StatusRequest.getDefaultInstance())
                        .getSpaceWarning())
                .contains(text, "kv alarm disarm"));
    }

    @Test
    void diskFilledByAnotherProgram_raisesTheAlarm_andNoFlushStopsTheMember() throws Exception {
        start(folder, 4 << 20);
        kv().put(put(10));
        fill();

        awaitWarning("other files take most");
        assertThatThrownBy(() -> kv().put(put(20))).hasMessage(NO_SPACE);
        assertThatThrownBy(this::defragment).hasMessageContaining("no space");

        // A change of auth makes a flush due within 3 s.
        AuthGrpc.newBlockingStub(cluster.channel(0))
                .roleAdd(AuthRoleAddRequest.newBuilder().setName("role").build());
        Thread.sleep(4_000);
        assertThat(kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build())
                        .getDeleted())
                .isEqualTo(1);
    }

    @Test
    void entryThatDoesNotFit_waitsForSpace_whileReadsContinue() throws Exception {
        start(folder, 0);
        kv().put(put(10));
        fill();

        Future<?> waiting = KVGrpc.newFutureStub(cluster.channel(0)).put(put(300_000));
        assertThatThrownBy(() -> waiting.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(storedBytes()).isEqualTo(10);

        Files.delete(disk.resolve("filler"));
        await().until(() -> storedBytes() == 300_000);
        cluster.kill(0);
        cluster.recover();
        assertThat(storedBytes()).isEqualTo(300_000);
    }

    @Test
    void voteThatDoesNotFit_waitsForSpace() throws Exception {
        start(folder.resolve("n1"), 0, EmbeddedCluster.builder(3));
        kv().put(put(10));
        fill();

        int leader = cluster.awaitLeader();
        MaintenanceGrpc.newFutureStub(cluster.channel(leader))
                .moveLeader(MoveLeaderRequest.newBuilder()
                        .setTargetID(cluster.node(leader == 1 ? 2 : 1).memberId())
                        .build());
        await().atMost(1, TimeUnit.MINUTES).until(() -> Files.exists(disk.resolve("raft/vote/raft_meta.tmp")));
        Thread.sleep(500);
        assertThat(kv().range(RangeRequest.newBuilder()
                                .setKey(KEY)
                                .setSerializable(true)
                                .build())
                        .getCount())
                .isOne();

        Files.delete(disk.resolve("filler"));
        await().atMost(30, TimeUnit.SECONDS).ignoreExceptions().until(() -> storedBytes() == 10);
    }

    @Test
    void raftOnItsOwnDisk_raisesTheAlarmWhileASnapshotStillFits() throws Exception {
        start(folder.resolve("n1/raft"), 8 << 20);

        assertThatThrownBy(() -> IntStream.range(0, 256).forEach(each -> kv().put(put(256 << 10))))
                .hasMessage(NO_SPACE);

        awaitWarning("the disk of its raft/ folder");
        long revision = kv().range(RangeRequest.newBuilder().setKey(KEY).build())
                .getHeader()
                .getRevision();
        assertThat(Files.getFileStore(disk).getUsableSpace()).isGreaterThan(revision * (256 << 10));
    }
}
