package io.lockstep.node.datadir.restore;

import static io.lockstep.fixtures.Requests.FIRST;
import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.node.datadir.restore.BackupRestorer.BY_CLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.KVGrpc.KVBlockingStub;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of one cluster becomes the beginning of another. */
@Tag("full")
public class BackupRestorerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path temp;

    private final List<KvNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(KvNode::close);
    }

    private static KVBlockingStub kv(KvNode node) {
        return KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private static PutResponse put(KvNode node, String key, String value) {
        return kv(node).put(putRequest(key, value));
    }

    private static RangeResponse get(KvNode node, String key, long revision) {
        return kv(node).range(RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRevision(revision)
                .build());
    }

    /** Watches all keys. The result is the first response after the one that confirms the watch. */
    private static Future<WatchResponse> watch(KvNode node, long from) {
        CompletableFuture<WatchResponse> first = new CompletableFuture<>();
        WatchGrpc.newStub(node.channel())
                .watch(new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        if (!response.getCreated()) {
                            first.complete(response);
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        first.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(FIRST)
                                .setRangeEnd(FIRST)
                                .setStartRevision(from))
                        .build());
        return first;
    }

    private static WatchResponse firstResponse(KvNode node, long from) throws Exception {
        return watch(node, from).get(30, TimeUnit.SECONDS);
    }

    public static Path save(Channel channel, Path file) throws IOException {
        Iterator<SnapshotResponse> pieces = MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .snapshot(SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            while (pieces.hasNext()) {
                pieces.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    private KvNode started(KvNode node) {
        nodes.add(node);
        await().atMost(TIMEOUT).until(() -> node.leaderId() != 0);
        return node;
    }

    /** A member with a few keys, history and all; the revision is 5. */
    private KvNode source() {
        KvNode node = started(KvNode.start(
                NodeConfig.embedded(temp.resolve("source")).clientUrls().build()));
        put(node, "a", "1");
        put(node, "a", "2");
        put(node, "b", "1");
        put(node, "c", "1");
        return node;
    }

    private static Map<String, HostPort> peers(int count) throws IOException {
        Map<String, HostPort> peers = new LinkedHashMap<>();
        for (int i = 1; i <= count; i++) {
            peers.put("r" + i, new HostPort("127.0.0.1", TestPortAllocator.take(), false));
        }
        return peers;
    }

    private KvNode start(String name, Map<String, HostPort> peers) {
        Map<String, String> urls = new LinkedHashMap<>();
        peers.forEach((peer, address) -> urls.put(peer, address.url()));
        return KvNode.start(NodeConfig.embedded(temp.resolve(name))
                .memberOf(name, urls, "restored")
                .clientUrls()
                .build());
    }

    private BackupRestorer restore(String name, Map<String, HostPort> peers, long bump) {
        return new BackupRestorer(name, temp.resolve(name), peers, "restored", bump, bump > 0, false);
    }

    @Test
    void backup_restoredOnThreeNodes_isAnotherClusterWithTheSameKeysAndHistory() throws Exception {
        KvNode source = source();
        Path file = save(source.channel(), temp.resolve("backup.db"));
        put(source, "a", "after the backup");
        long oldCluster = get(source, "a", 0).getHeader().getClusterId();
        Map<String, HostPort> peers = peers(3);
        for (String name : peers.keySet()) {
            assertThat(restore(name, peers, BY_CLOCK).from(file).getRevision()).isEqualTo(5);
        }

        List<KvNode> restored = new ArrayList<>();
        restored.add(start("r1", peers));
        Future<WatchResponse> fromBeforeTheJump = watch(restored.get(0), 7);
        restored.add(start("r2", peers));
        restored.add(start("r3", peers));
        restored.forEach(this::started);
        long written = put(restored.get(1), "d", "1").getHeader().getRevision();

        assertThat(written).isBetween(1_000_000_000_000L, 99_999_999_999_999L);
        assertThat(fromBeforeTheJump.get(30, TimeUnit.SECONDS).getCompactRevision())
                .isEqualTo(written - 1);
        for (KvNode node : restored) {
            assertThat(get(node, "a", 0).getKvs(0).getValue().toStringUtf8()).isEqualTo("2");
            assertThat(get(node, "a", 2).getKvs(0).getValue().toStringUtf8()).isEqualTo("1");
            assertThat(get(node, "a", 0).getHeader().getRevision()).isEqualTo(written);
            assertThat(get(node, "a", 0).getHeader().getClusterId()).isNotEqualTo(oldCluster);
            assertThatThrownBy(() -> get(node, "a", 6)).hasMessageContaining("has been compacted");
            assertThat(firstResponse(node, 5).getEventsList())
                    .map(event -> event.getKv().getModRevision())
                    .containsExactly(5L, written);
            assertThat(firstResponse(node, 6).getEventsCount()).isOne();
            assertThat(firstResponse(node, 7).getCompactRevision()).isEqualTo(written - 1);
            assertThat(firstResponse(node, written - 1).getEventsCount()).isOne();
        }
        assertThat(get(restored.get(2), "d", 0).getCount()).isEqualTo(1);
        assertThat(temp.resolve("source/backup")).isEmptyDirectory();
    }

    @Test
    void backup_restoredWithABump_skipsRevisionsAndTellsOldWatches() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(1);
        restore("r1", peers, 1_000).from(file);

        KvNode node = started(start("r1", peers));

        assertThat(get(node, "a", 0).getHeader().getRevision()).isEqualTo(1_005);
        assertThat(get(node, "a", 0).getKvs(0).getModRevision()).isEqualTo(3);
        assertThatThrownBy(() -> get(node, "a", 1_004)).hasMessageContaining("has been compacted");
        assertThat(get(node, "b", 1_005).getCount()).isEqualTo(1);
        assertThat(put(node, "a", "3").getHeader().getRevision()).isEqualTo(1_006);
    }

    @Test
    void initialMember_thatWasNotRestored_isNotInTheCluster() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(3);
        restore("r1", peers, 0).from(file);
        restore("r2", peers, 0).from(file);
        KvNode one = start("r1", peers);
        nodes.add(one);
        KvNode two = start("r2", peers);
        nodes.add(two);

        KvNode empty = start("r3", peers);
        nodes.add(empty);

        await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> one.leaderId() == 0 && empty.leaderId() == 0);
    }

    /** As a new disk is that is mounted there; the data directory may be a link to it. */
    @Test
    void restore_ontoANewDisk_takesLostAndFoundForEmpty() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(1);
        Path disk = temp.resolve("disk");
        Files.createDirectories(disk.resolve("lost+found"));
        Files.createSymbolicLink(temp.resolve("r1"), disk);

        restore("r1", peers, 0).from(file);

        assertThat(get(started(start("r1", peers)), "a", 0).getCount()).isEqualTo(1);
        assertThat(disk.resolve("lost+found")).isEmptyDirectory();
    }

    @Test
    void restore_intoDataThatIsThere_isRefused() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(1);
        restore("r1", peers, 0).from(file);

        assertThatThrownBy(() -> restore("r1", peers, 0).from(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("is not empty");
    }

    @Test
    void restore_ofADamagedFile_leavesNothing() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> restore("r1", peers(1), 0).from(file))
                .isInstanceOf(IOException.class)
                .hasMessageNotContaining("\n");
        assertThat(temp.resolve("r1")).doesNotExist();
    }

    @Test
    void bumpWithoutMark_orTheOtherWay_isRefused() throws Exception {
        Map<String, HostPort> peers = peers(1);

        assertThatThrownBy(() -> new BackupRestorer("r1", temp, peers, "t", 5, false, false))
                .hasMessageContaining("--mark-compacted belong together");
        assertThatThrownBy(() -> new BackupRestorer("r1", temp, peers, "t", 0, true, false))
                .hasMessageContaining("--mark-compacted belong together");
    }

    @Test
    void sameFile_restoredTwice_reusesNoRevision() throws Exception {
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(1);
        String members = "--initial-cluster=r1=" + peers.get("r1").url();
        long seen = 5;

        for (String option : List.of("--mark-compacted=false", "--mark-compacted")) {
            String directory = "--data-dir=" + temp.resolve("r1");
            assertThat(BackupCommands.run("restore", file.toString(), "--name=r1", directory, members, option))
                    .isZero();
            try (KvNode restored = started(start("r1", peers))) {
                long written = put(restored, "a", "3").getHeader().getRevision();
                assertThat(written).isGreaterThan(seen + 1_000);
                assertThat(firstResponse(restored, seen + 2).getCompactRevision())
                        .isEqualTo(written - 1);
                seen = written;
            }
            Files.move(temp.resolve("r1"), temp.resolve(option));
        }
    }

    /** No event shows the jump, because the source is not written to. */
    @Test
    void standby_atTheRevisionOfTheBackup_followsItsRestoredSourceAcrossTheJump() throws Exception {
        KvNode original = source();
        // Only a timeline proves that two restored sites have the same history. A cluster gets it at its first tick.
        SitesGrpc.SitesBlockingStub sites = SitesGrpc.newBlockingStub(original.channel());
        await().until(() ->
                sites.status(SiteStatusRequest.getDefaultInstance()).getRecord().getTimelinesCount() > 0);
        Path file = save(original.channel(), temp.resolve("backup.db"));
        Map<String, HostPort> peers = peers(1);
        restore("r1", peers, BY_CLOCK).from(file);
        int port = TestPortAllocator.take();
        KvNode source = started(KvNode.start(NodeConfig.embedded(temp.resolve("r1"))
                .memberOf("r1", Map.of("r1", peers.get("r1").url()), "restored")
                .clientUrls("http://127.0.0.1:" + port)
                .build()));
        await().atMost(TIMEOUT).until(() -> get(source, "a", 0).getHeader().getRevision() > 5);
        Map<String, HostPort> own = Map.of("s", peers(1).get("r1"));
        new BackupRestorer("s", temp.resolve("s"), own, "t", BY_CLOCK, false, false, List.of("127.0.0.1:" + port))
                .from(file);

        KvNode standby = started(start("s", own));

        long start = get(source, "a", 0).getHeader().getRevision();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(standby, "a", 0).getHeader().getRevision() == start);
        put(source, "a", "3");
        assertThat(get(standby, "a", 0).getKvs(0).getModRevision()).isEqualTo(start + 1);
    }

    @Test
    void restore_asRoot_givesTheFilesToTheOwnerOfTheDirectory() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Path file = save(source().channel(), temp.resolve("backup.db"));
        Path directory = Files.setAttribute(Files.createDirectory(temp.resolve("r1")), "unix:uid", 4711);

        restore("r1", peers(1), 0).from(file);

        try (Stream<Path> tree = Files.walk(directory)) {
            assertThat(tree.toList())
                    .hasSizeGreaterThan(5)
                    .allSatisfy(each ->
                            assertThat(Files.getAttribute(each, "unix:uid")).isEqualTo(4711));
        }
    }

    @Test
    void follower_thatSkipsRevisions_isRefused() throws Exception {
        Map<String, HostPort> peers = peers(1);

        assertThatThrownBy(() -> new BackupRestorer("r1", temp, peers, "t", 5, true, false, List.of("source:2379")))
                .hasMessageContaining("--follow and --bump-revision exclude each other");
    }

    @Test
    void backup_restoredToFollow_continuesWhereTheBackupEnds() throws Exception {
        try (EmbeddedCluster source = EmbeddedCluster.start(1)) {
            KvNode leader = source.node(source.awaitLeader());
            put(leader, "a", "1");
            Path file = save(leader.channel(), temp.resolve("backup.db"));
            long missing = put(leader, "a", "2").getHeader().getRevision();
            Map<String, HostPort> peers = peers(1);
            List<String> clients = source.endpoints();

            new BackupRestorer("r1", temp.resolve("r1"), peers, "restored", 0, false, false, clients).from(file);

            KvNode standby = started(start("r1", peers));
            // Linearizable: it waits for the source's newest revision.
            RangeResponse read = get(standby, "a", 0);
            assertThat(read.getKvs(0).getValue().toStringUtf8()).isEqualTo("2");
            assertThat(read.getKvs(0).getModRevision()).isEqualTo(missing);
            assertThat(get(standby, "a", missing - 1).getKvs(0).getValue().toStringUtf8())
                    .isEqualTo("1");
            assertThatThrownBy(() -> put(standby, "b", "1")).hasMessageContaining("follows another one");
        }
    }
}
