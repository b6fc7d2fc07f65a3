package io.lockstep.node.datadir.recover;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Throwables;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.conversion.OldLog;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only member has stopped, and something has happened to the files of its log. */
@Tag("full")
@Tag("core")
class DamagedLogTest {
    @TempDir
    Path temp;

    private EmbeddedCluster cluster;
    private Path data;
    private Path log;
    private long revision;

    @BeforeEach
    void start() {
        cluster = EmbeddedCluster.start(1);
        data = cluster.directory().resolve("n1");
        log = data.resolve("raft/log");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void stopOnceThereIs(String segment) {
        int bytes = segment.equals("1.segment") ? 1 : 1 << 20;
        PutRequest put = putRequest("key", ByteString.copyFrom(new byte[bytes]));
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(1))
                .ignoreExceptions()
                .until(() -> {
                    revision = KVGrpc.newBlockingStub(cluster.channel(0))
                            .put(put)
                            .getHeader()
                            .getRevision();
                    return Files.exists(log.resolve(segment));
                });
        cluster.stop(0);
    }

    private CopyReport report() throws IOException {
        SurvivingReplica replica = SurvivingReplica.of(LocalMemberDirectory.of(data, ArchiveLocation.NONE), temp);
        if (replica.data().isPresent()) {
            replica.data().get().close();
        }
        return replica.report();
    }

    private ReplicaSelector choose() throws IOException {
        return new ReplicaSelector(List.of(report()), null, Set.of(), url -> false);
    }

    private void assertRefusedForGood(String reason) {
        assertThatThrownBy(() -> cluster.restart(0))
                .satisfies(e -> assertThat(Throwables.getCausalChain(e))
                        .filteredOn(cause -> cause instanceof RaftStartException refusal && refusal.isFinal())
                        .anySatisfy(refusal -> assertThat(refusal).hasMessageContaining(reason)));
    }

    @Test
    void appliedSegment_thatIsLost_isRecoveredWithoutLoss() throws IOException {
        stopOnceThereIs("2.segment");
        assertThatThrownBy(this::choose).hasMessageContaining("start it");
        Files.delete(log.resolve("1.segment"));

        assertRefusedForGood("the log begins at entry");
        assertThat(choose().best().getRevision()).isEqualTo(revision);
    }

    @Test
    void segments_putBackAfterARefusedStart_areUsed() throws IOException {
        stopOnceThereIs("1.segment");
        Path away = Files.move(log.resolve("1.segment"), temp.resolve("away"));
        assertRefusedForGood("has lost its files");
        assertThat(log).isEmptyDirectory();
        assertThat(report().getProblem()).contains(log + " has lost its files");

        Files.move(away, log.resolve("1.segment"));
        cluster.restart(0);
        assertThat(cluster.awaitLeader()).isZero();
    }

    @Test
    void lostLog_afterARefusedStart_isStillKnownToBeLost() throws Exception {
        stopOnceThereIs("1.segment");
        Path mark = log.resolveSibling("log.mark");
        for (Path lost : List.of(log, mark)) {
            DurableFiles.delete(lost);
            assertRefusedForGood("has lost its files");
            assertThat(log).doesNotExist();
            assertThat(report().getKind()).isEqualTo(CopyReport.Kind.WITHOUT_LOG);
        }
        assertThat(mark).doesNotExist();

        // A refused start of 0.5.0 leaves an empty log.
        OldLog.write(log, List.of());
        assertThat(report().getKind()).isEqualTo(CopyReport.Kind.WITHOUT_LOG);
    }

    @Test
    void logInRocksDb_isReadWithoutAChangeToItsDirectory() throws Exception {
        long last = put("unflushed-key");
        cluster.kill(0);
        OldLog.replaceSegments(log);
        long before = DirectorySwap.fingerprint(data);
        String format = Files.readString(data.resolve("state/FORMAT"));

        assertThat(report().getRevision()).isEqualTo(last);
        assertThat(DirectorySwap.fingerprint(data)).isEqualTo(before);
        assertThat(data.resolve("state/FORMAT")).hasContent(format);
    }

    @Test
    void middleSegment_putBackAsTheRefusalAdvises_isUsed() throws IOException {
        stopOnceThereIs("3.segment");
        Path away = Files.move(log.resolve("2.segment"), temp.resolve("away"));
        assertRefusedForGood("If a file of the log was moved away, put it back");

        Files.move(away, log.resolve("2.segment"));
        cluster.restart(0);
        assertThat(cluster.awaitLeader()).isZero();
    }

    private long put(String key) {
        PutRequest put = putRequest(key);
        return KVGrpc.newBlockingStub(cluster.channel(0)).put(put).getHeader().getRevision();
    }

    private static void damage(Path segment, String key) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[Bytes.indexOf(bytes, key.getBytes(StandardCharsets.UTF_8))] ^= 1;
        Files.write(segment, bytes);
    }

    @Test
    void damagedLog_renamedAsAdvised_givesTheUnflushedWritesUpToTheFirstThatIsLost() throws IOException {
        put("flushed-key");
        stopOnceThereIs("1.segment");
        cluster.restart(0);
        cluster.awaitLeader();
        long intact = put("first-key");
        put("second-key");
        long last = put("third-key");
        cluster.kill(0);
        Path renamed = log.resolveSibling("log.damaged");
        List<Path> segments;
        try (Stream<Path> files = Files.list(log)) {
            segments = files.map(Path::getFileName).sorted().toList();
        }

        damage(log.resolve("1.segment"), "flushed-key");
        assertThat(report().getProblem()).contains("move " + log + " to " + renamed);
        Files.move(log, renamed);
        assertThat(report().getRevision()).isEqualTo(last);

        damage(renamed.resolve(segments.get(segments.size() - 1)), "second-key");
        assertThat(report().getRevision()).isEqualTo(intact);
        assertThat(report().getKind()).isEqualTo(CopyReport.Kind.WITHOUT_LOG);
    }

    @Test
    void strayFile_withALeadingZero_isNoSegment() throws IOException {
        stopOnceThereIs("1.segment");
        Files.copy(log.resolve("1.segment"), log.resolve("007.segment"));

        cluster.restart(0);
        assertThat(cluster.awaitLeader()).isZero();
    }

    @Test
    void emptySegment_isAllThatTheAdviceMovesAway() throws IOException {
        stopOnceThereIs("1.segment");
        Path empty = Files.createFile(log.resolve("9.segment"));

        assertRefusedForGood(empty + " is empty");
        assertThat(report().getProblem()).endsWith("move the empty file " + empty + " away and try again");
        Files.delete(empty);
        assertThat(report().getRevision()).isEqualTo(revision);
    }
}
