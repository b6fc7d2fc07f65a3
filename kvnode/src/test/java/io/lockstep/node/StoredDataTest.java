package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleGetRequest;
import io.lockstep.api.AuthUserGetRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.site.FinishUpgradeRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** What a release has stored opens whole: its own files, as {@link StoredSample} made it write them. */
@Tag("full")
@Tag("core")
@ParameterizedClass(name = "{0}")
@CsvSource({
    "0.1.0, /stored-by-03def75.zip.gz, 1",
    "0.2.0, /stored-by-75af710.zip.gz, 2",
    "0.3.0, /stored-by-1d1bc3a.zip.gz, 3",
    "0.4.0, /stored-by-1024845.zip.gz, 4",
    "0.5.0, /stored-by-99c97de.zip.gz, 4",
    "0.6.0, /stored-by-ffa0031.zip.gz, 4",
    "0.7.0, /stored-by-b35720a.zip.gz, 5",
    "0.8.0, /stored-by-90336de.zip.gz, 6",
    "0.9.0, /stored-by-b1db35f.zip.gz, 7"
})
class StoredDataTest {
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    /** As the releases answer. */
    private static final int HASH_BEFORE = 1_199_852_523;

    private static final int HASH_AFTER = -1_438_247_102;

    @Parameter(0)
    String version;

    @Parameter(1)
    String sample;

    @Parameter(2)
    int featureLevel;

    @TempDir
    Path temp;

    private Path sample(String part) throws IOException {
        return unpack(sample, part, temp);
    }

    /** Unpacks one file or directory of a sample, or all of it if the part is empty, and returns its path. */
    static Path unpack(String sample, String part, Path temp) throws IOException {
        try (InputStream file = StoredDataTest.class.getResourceAsStream(sample);
                ZipInputStream in = new ZipInputStream(new GZIPInputStream(file))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path target = temp.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else if (target.startsWith(temp.resolve(part))) {
                    Files.copy(in, target);
                }
            }
        }
        return temp.resolve(part);
    }

    @Test
    void dataDirectory_afterACleanStop_opensWhole() throws IOException {
        try (KvNode node =
                start(NodeConfig.embedded(sample("stopped")).clientUrls().build())) {
            assertThat(holdsWhatWasThereBefore(node.channel())).isEqualTo(8);
            canGoBackToThePreviousRelease(node.channel(), featureLevel);
        }
    }

    @Test
    void dataDirectory_afterACrash_opensWhole() throws IOException {
        try (KvNode node =
                start(NodeConfig.embedded(sample("killed")).clientUrls().build())) {
            assertThat(keys(node.channel(), 0))
                    .containsExactly("fruit=cherry 2/8/4", "jobs/holder=ann 7/7/1", "late=1 9/9/1");
            holdsWhatWasAcknowledged(node.channel());
        }
    }

    @Test
    void dataDirectory_afterTheUpgradeIsFinished_opensWhole() throws IOException {
        Path directory = sample("stopped");
        try (KvNode node = start(NodeConfig.embedded(directory).clientUrls().build())) {
            NamedNodes.served(() ->
                    SitesGrpc.newBlockingStub(node.channel()).finishUpgrade(FinishUpgradeRequest.getDefaultInstance()));
        }
        try (KvNode node = start(NodeConfig.embedded(directory).clientUrls().build())) {
            assertThat(holdsWhatWasThereBefore(node.channel())).isEqualTo(8);
        }
    }

    @Test
    void history_hasTimesFromLevelFourOn() throws Exception {
        try (KvNode node =
                start(NodeConfig.embedded(sample("stopped")).clientUrls().build())) {
            var watch = WatchGrpc.newBlockingV2Stub(node.channel()).watch();
            watch.write(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(EVERYTHING)
                            .setRangeEnd(EVERYTHING)
                            .setStartRevision(3)
                            .setWithStamps(true))
                    .build());
            assertThat(watch.read().getCreated()).isTrue();

            assertThat(watch.read().getEventsList())
                    .hasSize(5)
                    .allMatch(event -> (event.getTimeMillis() != 0) == (featureLevel >= 4))
                    .allMatch(event -> featureLevel >= 4 || event.getAuthor().isEmpty());
            watch.cancel("done", null);
        }
    }

    @Test
    void backup_isRestoredWhole() throws IOException {
        try (KvNode node = restore(sample("backup.db"), 7)) {
            assertThat(holdsWhatWasThereBefore(node.channel())).isGreaterThan(1_000_000_000_000L);
        }
    }

    /** Restores a backup of this revision next to its file, and starts the member. */
    static KvNode restore(Path file, long revision) throws IOException {
        HostPort own = new HostPort("127.0.0.1", TestPortAllocator.take(), false);
        Path directory = file.resolveSibling("restored");
        assertThat(new BackupRestorer(
                                "r1", directory, Map.of("r1", own), "restored", BackupRestorer.BY_CLOCK, false, false)
                        .from(file)
                        .getRevision())
                .isEqualTo(revision);
        return start(NodeConfig.embedded(directory)
                .memberOf("r1", Map.of("r1", own.url()), "restored")
                .clientUrls()
                .build());
    }

    private static KvNode start(NodeConfig config) {
        KvNode node = KvNode.start(config);
        await().atMost(Duration.ofSeconds(60)).until(node::isLeader);
        return node;
    }

    /** Returns the revision of the next write. */
    private static long holdsWhatWasThereBefore(Channel channel) {
        assertThat(keys(channel, 0)).containsExactly("fruit=plum 2/4/3", "jobs/holder=ann 7/7/1");
        holdsTheHistory(channel);
        assertThat(hash(channel, 0)).isEqualTo(HASH_BEFORE);
        holdsTheLease(channel);
        holdsTheUser(channel);
        var next = KVGrpc.newBlockingStub(channel)
                .put(PutRequest.newBuilder().setKey(EVERYTHING).build());
        return next.getHeader().getRevision();
    }

    /** Checks the writes of a sample that was killed, up to revision 9. Newer revisions may follow. */
    static void holdsWhatWasAcknowledged(Channel channel) {
        assertThat(keys(channel, 9)).containsExactly("fruit=cherry 2/8/4", "jobs/holder=ann 7/7/1", "late=1 9/9/1");
        holdsTheHistory(channel);
        assertThat(hash(channel, 9)).isEqualTo(HASH_AFTER);
        holdsTheLease(channel);
        holdsTheUser(channel);
    }

    /** Data of the previous release keeps its level until the upgrade is finished. Older data has no way back. */
    static void canGoBackToThePreviousRelease(Channel channel, int storedLevel) {
        if (storedLevel == FeatureLevel.FLOOR) {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
            assertThat(status.getFeatureLevel()).isEqualTo(storedLevel);
        }
    }

    private static void holdsTheHistory(Channel channel) {
        assertThat(keys(channel, 7)).containsExactly("fruit=plum 2/4/3", "jobs/holder=ann 7/7/1");
        assertThat(keys(channel, 5)).containsExactly("fruit=plum 2/4/3", "gone=soon 5/5/1");
        assertThat(keys(channel, 3)).containsExactly("fruit=pear 2/3/2");
        assertThatThrownBy(() -> keys(channel, 2)).hasMessageContaining("compacted");
    }

    static void holdsTheLease(Channel channel) {
        LeaseTimeToLiveResponse lease = LeaseGrpc.newBlockingStub(channel)
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(StoredSample.LEASE)
                        .setKeys(true)
                        .build());
        assertThat(lease.getGrantedTTL()).isEqualTo(100L * 365 * 24 * 3600);
        assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8("jobs/holder"));
    }

    private static void holdsTheUser(Channel channel) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        assertThat(auth.userGet(AuthUserGetRequest.newBuilder().setName("ann").build())
                        .getRolesList())
                .containsExactly("jobs");
        assertThat(auth.roleGet(AuthRoleGetRequest.newBuilder().setRole("jobs").build())
                        .getPermList())
                .singleElement()
                .satisfies(
                        allowed -> assertThat(allowed.getKey().toStringUtf8()).isEqualTo("jobs/"));
    }

    /** Each as key=value, with the revisions at which it was created and changed, and its version. */
    static List<String> keys(Channel channel, long revision) {
        return KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(EVERYTHING)
                        .setRangeEnd(EVERYTHING)
                        .setRevision(revision)
                        .build())
                .getKvsList()
                .stream()
                .map(StoredDataTest::describe)
                .toList();
    }

    private static String describe(KeyValue kv) {
        return kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8() + " " + kv.getCreateRevision() + "/"
                + kv.getModRevision() + "/" + kv.getVersion();
    }

    static int hash(Channel channel, long revision) {
        return MaintenanceGrpc.newBlockingStub(channel)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash();
    }
}
