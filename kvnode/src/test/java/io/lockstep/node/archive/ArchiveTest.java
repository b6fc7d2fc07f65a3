package io.lockstep.node.archive;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserListRequest;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.KvNode;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.read.ArchiveVerifier;
import io.lockstep.node.archive.read.AuditTrail;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.archive.write.Archiver;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes write an archive, in the situations that have broken the archives of other systems. */
@Tag("full")
@Tag("core")
@Timeout(300)
final class ArchiveTest {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path temp;

    private final MemoryStore store = new MemoryStore();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private ArchiveSettings settings = ArchiveSettings.at(store.url).withInterval(Duration.ofMillis(100));
    private NodeLimits limits = NodeLimits.DEFAULT;

    @AfterEach
    void stop() throws Exception {
        store.fails = call -> false;
        while (!started.isEmpty()) {
            started.pop().close();
        }
        store.forget();
        assertThat(store.overwritten).as("A5: overwritten objects").isEmpty();
    }

    private KvNode start(String directory) {
        return start(directory, Upkeep.DEFAULT.withArchive(settings));
    }

    private KvNode start(String directory, Upkeep upkeep) {
        KvNode node = KvNode.start(NodeConfig.embedded(temp.resolve(directory))
                .upkeep(upkeep)
                .limits(limits)
                .build());
        started.push(node);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> node.isLeader() && status(node).getFeatureLevel() == FeatureLevel.SUPPORTED);
        return node;
    }

    /** Lets a node bootstrap another cluster next to the archive's history. */
    private void allowEmptyStart(String directory) throws IOException {
        Files.createFile(Files.createDirectories(temp.resolve(directory)).resolve("START_EMPTY"));
    }

    private KvNode startAndAwaitBase(String directory) {
        KvNode node = start(directory);
        archivedNow();
        return node;
    }

    private EmbeddedCluster startThree() {
        EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .upkeep(Upkeep.DEFAULT.withArchive(settings))
                .start();
        started.push(cluster);
        archivedNow();
        return cluster;
    }

    private static StatusResponse status(KvNode node) {
        return MaintenanceGrpc.newBlockingStub(node.channel()).status(StatusRequest.getDefaultInstance());
    }

    /** Repeats the put until it is acknowledged, and returns its revision. */
    private static long put(KvNode node, String key, String value) {
        PutRequest put = putRequest(key, value);
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions()
                .until(
                        () -> KVGrpc.newBlockingStub(node.channel())
                                .put(put)
                                .getHeader()
                                .getRevision(),
                        revision -> true);
    }

    /** Returns a time that is later than all earlier calls, and earlier than all later ones. */
    private static long now() {
        long millis = System.currentTimeMillis() + 1;
        while (System.currentTimeMillis() <= millis) {
            Thread.onSpinWait();
        }
        return millis;
    }

    private long archivedNow() {
        long millis = now();
        await().atMost(TIMEOUT)
                .until(() -> store.restorableRanges().stream().anyMatch(range -> range.endMillis() >= millis));
        return store.restorableRangesAt(millis).isEmpty() ? archivedNow() : millis;
    }

    private ArchiveReader open() throws IOException {
        return ArchiveReader.in(EncryptingStore.open(store.url, settings.keyFile(), false));
    }

    private ReplayedState restore(long millis, String run) throws IOException {
        try (ArchiveReader archive = open()) {
            return archive.restore(RestoreTarget.time(millis), run, temp, ReadProgressListener.NONE);
        }
    }

    private static List<String> keysOf(ReplayedState replay) {
        return replay.page(ALL, ALL).stream()
                .map(key -> key.getKey().toStringUtf8() + "=" + key.getValue().toStringUtf8())
                .toList();
    }

    private List<String> keysAt(long millis) throws IOException {
        try (ReplayedState replay = restore(millis, "")) {
            return keysOf(replay);
        }
    }

    private List<String> keysAt(ArchiveReader archive, RestoreTarget target, String run) throws IOException {
        try (ReplayedState replay = archive.restore(target, run, temp, ReadProgressListener.NONE)) {
            return keysOf(replay);
        }
    }

    private void verify() throws IOException {
        try (ArchiveReader archive = open()) {
            assertThat(archive.planner().coverage(RestoreTarget.time(0)).holes(RestoreTarget.LATEST))
                    .isEmpty();
            for (RestorableRange range : archive.planner().restorableRanges()) {
                ArchiveVerifier.of(archive, range, temp, ReadProgressListener.NONE);
            }
        }
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(temp.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, temp.resolve(to).resolve(temp.resolve(from).relativize(file)));
            }
        }
    }

    private static NodeLimits withShortLog() {
        NodeLimits usual = NodeLimits.DEFAULT;
        return new NodeLimits(
                usual.maxRequestBytes(),
                usual.maxTxnOps(),
                usual.maxConcurrentStreams(),
                20,
                usual.snapshotBytes(),
                0,
                usual.watchProgressInterval(),
                usual.maxLearners(),
                usual.slowWork(),
                usual.slowCall());
    }

    @Test
    void restore_toEachTime_hasExactlyTheWritesBeforeIt_despiteCompactions() throws IOException {
        KvNode node = startAndAwaitBase("a");
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            long revision = put(node, "k", "v" + i);
            times.add(now());
            KVGrpc.newBlockingStub(node.channel())
                    .compact(
                            CompactionRequest.newBuilder().setRevision(revision).build());
        }
        archivedNow();

        for (int i = 0; i < times.size(); i++) {
            assertThat(keysAt(times.get(i))).as("A2").containsExactly("k=v" + i);
        }
    }

    @Test
    void restore_ofManySegmentsAfterAnOutage_hasEveryAcknowledgedWrite() throws IOException {
        KvNode node = startAndAwaitBase("a");
        store.fails = call -> true;
        await().atMost(TIMEOUT).until(() -> !status(node).getArchiveProblem().isEmpty());
        long revision = 0;
        for (int i = 0; i < 20; i++) {
            revision = put(node, "k", "v".repeat(1 << 20));
        }
        long millis = now();
        store.fails = call -> false;
        archivedNow();

        try (ReplayedState replay = restore(millis, "")) {
            assertThat(replay.revision()).as("A2").isEqualTo(revision);
        }
        await().atMost(TIMEOUT).until(() -> status(node).getArchiveProblem().isEmpty());
    }

    @Test
    void store_hangsUntilTheLogIsCut_costsNoWrite_andGetsANewBaseAfterAGap() throws IOException {
        limits = withShortLog();
        KvNode node = startAndAwaitBase("a");
        long before = archivedNow();
        long term = node.term();
        CountDownLatch back = new CountDownLatch(1);
        AtomicInteger hanging = new AtomicInteger();
        store.fails = call -> {
            hanging.incrementAndGet();
            Uninterruptibles.awaitUninterruptibly(back);
            return false;
        };
        long inGap;
        try {
            // If the log were cut before the archive hangs, there would be a second gap.
            put(node, "k", "first");
            await().atMost(TIMEOUT).until(() -> hanging.get() > 0);
            IntStream.range(0, 400).forEach(i -> put(node, "k", "v" + i));
            inGap = now();
            IntStream.range(0, 2000).forEach(i -> put(node, "k", "last"));
        } finally {
            back.countDown();
        }

        assertThat(keysAt(archivedNow())).containsExactly("k=last");
        assertThat(node.term()).as("A4").isEqualTo(term);
        assertThat(store.restorableRanges()).hasSize(2);
        assertThat(keysAt(before)).isEmpty();
        assertThatThrownBy(() -> keysAt(inGap))
                .hasMessageContainingAll("can't restore", "the last good time before it is", "the first after it is");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(temp.resolve("a/backup")).as("A4").isEmptyDirectory());
        try (ArchiveReader archive = open()) {
            assertThat(keysAt(archive, RestoreTarget.LATEST, ""))
                    .as("one history, despite the gap")
                    .containsExactly("k=last");
        }
    }

    @Test
    void store_losesResponses_getsTheSameBytesAgain() throws IOException {
        settings = settings.withKeyFile(
                Files.writeString(temp.resolve("key"), "ab".repeat(32) + "\r\n", StandardCharsets.UTF_16));
        Set<String> seen = ConcurrentHashMap.newKeySet();
        store.fails = call -> call.startsWith("answer") && seen.add(call);
        put(startAndAwaitBase("a"), "k", "v");

        assertThat(keysAt(archivedNow())).containsExactly("k=v");
        verify();
    }

    @Test
    void leader_withoutTheSetting_reportsNoLag_andALaterOneCatchesUp() throws IOException {
        startAndAwaitBase("a").close();
        KvNode without = start("a", Upkeep.DEFAULT);
        put(without, "k", "unarchived");
        long millis = now();
        assertThat(status(without).hasArchiveLagMillis()).isFalse();
        without.close();

        KvNode node = startAndAwaitBase("a");

        assertThat(keysAt(millis)).containsExactly("k=unarchived");
        assertThat(status(node).hasArchiveLagMillis()).isTrue();
    }

    @Test
    void leaders_overlapAndDie_leaveOneRangeWithEachWriteOnce() throws IOException {
        EmbeddedCluster cluster = startThree();
        int first = cluster.awaitLeader();
        CountDownLatch deposed = new CountDownLatch(1);
        AtomicInteger held = new AtomicInteger();
        store.fails = call -> {
            if (call.startsWith("put") && held.incrementAndGet() == 1) {
                Uninterruptibles.awaitUninterruptibly(deposed);
            }
            return false;
        };
        long between;
        try {
            put(cluster.node(first), "a", "1");
            await().atMost(TIMEOUT).until(() -> held.get() > 0);
            cluster.isolate(first);
            between = now();
            put(cluster.node((first + 1) % 3), "b", "2");
            archivedNow();
        } finally {
            deposed.countDown();
        }
        await().atMost(TIMEOUT).until(() -> store.catalog().branches().size() > 1);
        cluster.heal();
        cluster.recover();
        int second = cluster.awaitLeader();
        cluster.kill(second);
        long revision = put(cluster.node((second + 1) % 3), "c", "3");

        try (ReplayedState replay = restore(archivedNow(), "")) {
            assertThat(keysOf(replay)).containsExactly("a=1", "b=2", "c=3");
            assertThat(replay.revision()).isEqualTo(revision);
        }
        assertThat(keysAt(between)).containsExactly("a=1");
        assertThat(store.restorableRanges())
                .singleElement()
                .satisfies(all -> assertThat(all.bases()).hasSize(1));
        assertThat(requests()).containsOnlyOnce("put a");
        verify();
    }

    private List<String> requests() throws IOException {
        List<String> lines = new ArrayList<>();
        try (ArchiveReader archive = open()) {
            AuditTrail.read(
                    archive,
                    archive.planner().excerpts(RestoreTarget.time(0), RestoreTarget.LATEST, note -> {}),
                    auditRecord -> lines.add(
                            auditRecord.action() + " " + auditRecord.key().toStringUtf8() + auditRecord.subject()),
                    ReadProgressListener.NONE);
        }
        return lines;
    }

    @Test
    void lease_expiredLongAgo_stillHasItsKeyInTheReplay() throws IOException {
        KvNode node = startAndAwaitBase("a");
        LeaseGrpc.newBlockingStub(node.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(5).build());
        var ignored = KVGrpc.newBlockingStub(node.channel()).put(putRequest("k", "", 7));
        long alive = now();
        await().atMost(TIMEOUT).until(() -> requests().contains("expire lease 7"));

        assertThat(keysAt(alive)).containsExactly("k=");
        assertThat(keysAt(archivedNow())).isEmpty();
    }

    @Test
    void change_aboveTheUsualLimits_isRestoredWithUsersAndTheSameHash() throws IOException {
        limits = NodeLimits.DEFAULT.withMaxRequestBytes(16 << 20);
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "v".repeat(10 << 20));
        AuthGrpc.newBlockingStub(node.channel())
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("ada")
                        .setPassword("secret")
                        .build());
        int hash = MaintenanceGrpc.newBlockingStub(node.channel())
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
        Path backup = temp.resolve("at.db");
        long millis = archivedNow();
        long aheadOfTheClock = 1L << 51;
        ObjectName later = new ObjectName(
                LeaderRun.first(1, millis + 1, 1, 1), 1, millis + 1, aheadOfTheClock, 0, ObjectName.Kind.BASE);
        store.objects.put(later.toString(), new byte[0]);
        try (ReplayedState replay = restore(millis, "");
                OutputStream out = Files.newOutputStream(backup)) {
            assertThat(replay.hash().hash()).as("A1").isEqualTo(hash);
            replay.writeTo(out);
        }

        HostPort peer = new HostPort("127.0.0.1", TestPortAllocator.take(), false);
        new BackupRestorer("n", temp.resolve("b"), Map.of("n", peer), "t", BackupRestorer.BY_CLOCK, false, false)
                .from(backup);
        KvNode restored = KvNode.start(NodeConfig.embedded(temp.resolve("b"))
                .memberOf("n", Map.of("n", peer.url()), "t")
                .build());
        started.push(restored);

        assertThat(put(restored, "next", ""))
                .as("no revision is used twice")
                .isGreaterThan(aheadOfTheClock + 100_000_000);
        assertThat(AuthGrpc.newBlockingStub(restored.channel())
                        .userList(AuthUserListRequest.getDefaultInstance())
                        .getUsersList())
                .containsExactly("ada");
        assertThat(requests()).contains("user add ada").noneMatch(line -> line.contains("secret"));
    }

    @Test
    void disk_rolledBack_beginsANewChain_evenWithAnEntryOfTheSameIndexAndTerm() throws IOException {
        startAndAwaitBase("a").close();
        copy("a", "image");
        KvNode node = start("a");
        put(node, "k", "lost");
        long before = archivedNow();
        node.close();
        store.fails = call -> true;
        KvNode rolledBack = start("image");
        IntStream.range(0, 3).forEach(i -> put(rolledBack, "other", "" + i));
        store.fails = call -> false;

        assertThat(keysAt(archivedNow())).as("A1").containsExactly("other=2");
        assertThat(keysAt(before)).containsExactly("k=lost");

        rolledBack.close();
        String run = store.restorableRanges().get(0).last().run().idText();
        for (boolean isOfRelease040 : List.of(false, true)) {
            if (isOfRelease040) {
                rewriteSegments(segment -> segment.clearHistory().clearHistoryNumber());
            }
            try (ArchiveReader archive = open()) {
                assertThatThrownBy(() -> keysAt(archive, RestoreTarget.LATEST, ""))
                        .hasMessageContainingAll("holds several histories", "--at latest --run " + run);
                assertThat(keysAt(archive, RestoreTarget.LATEST, run)).containsExactly("k=lost");
            }
        }
    }

    private void rewriteSegments(Consumer<LogSegment.Builder> change) throws IOException {
        try (EncryptingStore archiveStore = EncryptingStore.open(store.url, Optional.empty(), false)) {
            for (String name : List.copyOf(store.objects.keySet())) {
                if (name.endsWith(".segment")) {
                    LogSegment.Builder segment = LogSegment.parseFrom(archiveStore.get(name)).toBuilder();
                    change.accept(segment);
                    store.objects.put(
                            name,
                            archiveStore
                                    .seal(name, segment.build().toByteString())
                                    .bytes());
                }
            }
        }
    }

    @Test
    void revision_insideAnEntryWithSeveralWrites_isRestoredExactly() throws IOException {
        KvNode node = startAndAwaitBase("a");
        var stub = KVGrpc.newFutureStub(node.channel());
        IntStream.range(0, 200)
                .mapToObj(i -> stub.put(putRequest("k" + i)))
                .toList()
                .forEach(Futures::getUnchecked);
        archivedNow();

        try (ArchiveReader archive = open()) {
            for (int revision : List.of(1, 100, 101, 102, 201)) {
                assertThat(keysAt(archive, RestoreTarget.revision(revision), ""))
                        .hasSize(revision - 1);
            }
            assertThatThrownBy(() -> keysAt(archive, RestoreTarget.revision(202), ""))
                    .hasMessageContaining("(revision 201)");
        }
    }

    @Test
    void cluster_bootstrappedAgain_isNotTakenForTheLatestState() throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "v");
        long before = now();
        node.close();
        allowEmptyStart("wiped");
        Files.copy(temp.resolve("a/EMBEDDED"), temp.resolve("wiped/EMBEDDED"));
        startAndAwaitBase("wiped");

        try (ArchiveReader archive = open()) {
            assertThatThrownBy(() -> keysAt(archive, RestoreTarget.LATEST, ""))
                    .hasMessageContainingAll("several histories", "(revision 2)", "(revision 1)");
            assertThat(keysAt(Math.min(
                            before, archive.planner().restorableRanges().get(0).endMillis())))
                    .as("a stop archives the last write")
                    .containsExactly("k=v");
        }
    }

    @Test
    void twoClusters_writeAtOnce_areListedUntilARunIsChosen() throws IOException {
        put(startAndAwaitBase("a"), "k", "a");
        allowEmptyStart("b");
        put(start("b"), "k", "b");
        await().atMost(TIMEOUT)
                .until(() -> store.restorableRanges().stream()
                                .map(each -> each.first().run().chain())
                                .distinct()
                                .count()
                        == 2);
        long millis = now();
        await().atMost(TIMEOUT).until(() -> store.restorableRangesAt(millis).size() == 2);
        List<String> runs = store.restorableRangesAt(millis).stream()
                .map(way -> way.last().run().idText())
                .toList();

        assertThatThrownBy(() -> keysAt(millis))
                .hasMessageContainingAll("--run " + runs.get(0), "--run " + runs.get(1));
        try (ReplayedState replay = restore(millis, runs.get(1))) {
            assertThat(keysOf(replay)).containsExactly("k=b");
        }
    }

    @Test
    void quietTime_canBeRestored_andSoCanOneAfterObjectsAreLost() throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "v");
        archivedNow();
        archivedNow();
        assertThat(keysAt(archivedNow())).containsExactly("k=v");

        store.objects.remove(store.restorableRanges().get(0).segments().get(1).toString());

        assertThat(keysAt(archivedNow())).containsExactly("k=v");
        try (ArchiveReader archive = open()) {
            assertThat(archive.planner()
                            .plan(RestoreTarget.LATEST, "", note -> {})
                            .range()
                            .first())
                    .as("found without a replay")
                    .isEqualTo(store.catalog().bases().get(1));
        }
    }

    @Test
    void store_emptiedWithoutAFailure_isReported_untilItHasANewBase() throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "v");
        CountDownLatch reported = new CountDownLatch(1);
        archivedNow();
        store.fails = call -> {
            if (call.endsWith(".base")) {
                Uninterruptibles.awaitUninterruptibly(reported);
            }
            return false;
        };
        try {
            store.objects.clear();
            await().atMost(TIMEOUT).until(() -> status(node).getArchiveProblem().contains("lost objects"));
        } finally {
            reported.countDown();
        }

        assertThat(keysAt(archivedNow())).containsExactly("k=v");
        await().atMost(TIMEOUT).until(() -> status(node).getArchiveProblem().isEmpty());
    }

    @Test
    void stop_warnsOnlyIfTheStoreLacksTheLastChanges() {
        try (LogLines log = new LogLines(Archiver.class)) {
            KvNode node = startAndAwaitBase("a");
            put(node, "k", "stored");
            node.close();
            assertThat(log.warnings()).noneMatch(line -> line.contains(store.url));

            node = startAndAwaitBase("a");
            store.fails = call -> true;
            put(node, "k", "left");
            node.close();
            assertThat(log.warnings()).anyMatch(line -> line.contains("may lack the last changes"));
        }
    }

    @Test
    void leader_stoppedAfterItsFollowers_storesTheLastChanges() throws IOException {
        settings = settings.withInterval(Duration.ofMinutes(1));
        EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .upkeep(Upkeep.DEFAULT.withArchive(settings))
                .start();
        started.push(cluster);
        await().atMost(TIMEOUT)
                .until(() -> store.restorableRanges().stream()
                        .anyMatch(way -> way.segments().size() > 1));
        int leader = cluster.awaitLeader();
        KvNode last = cluster.node(leader);
        put(last, "k", "v");
        cluster.kill((leader + 1) % 3);
        cluster.kill((leader + 2) % 3);
        await().atMost(TIMEOUT).during(Duration.ofMillis(500)).until(() -> !last.isLeader());

        last.close();

        try (ArchiveReader archive = open()) {
            assertThat(keysAt(archive, RestoreTarget.LATEST, "")).containsExactly("k=v");
        }
    }

    @Test
    void leader_withoutTheKey_writesNothingNextToEncryptedObjects() throws IOException {
        ArchiveSettings withoutKey = settings;
        settings = settings.withKeyFile(Files.writeString(temp.resolve("key"), "01".repeat(32)));
        startAndAwaitBase("a").close();
        Set<String> encrypted = Set.copyOf(store.objects.keySet());

        allowEmptyStart("b");
        for (String sameOrOtherCluster : List.of("a", "b")) {
            KvNode node = start(sameOrOtherCluster, Upkeep.DEFAULT.withArchive(withoutKey));
            await().atMost(TIMEOUT).until(() -> status(node).getArchiveProblem().contains("--archive-key-file"));
            node.close();
        }

        assertThat(store.objects).containsOnlyKeys(encrypted);
    }

    @Test
    void latest_withOnlyTheOlderOfTwoKeys_namesTheMissingKey() throws IOException {
        Path older = Files.writeString(temp.resolve("older"), "01".repeat(32));
        settings = settings.withKeyFile(older);
        try (KvNode node = startAndAwaitBase("a")) {
            put(node, "k", "early");
            archivedNow();
        }
        settings = settings.withKeyFile(Files.writeString(temp.resolve("newer"), "02".repeat(32)));
        try (KvNode node = start("a")) {
            put(node, "k", "late");
            await().atMost(TIMEOUT).until(() -> store.restorableRanges().size() == 2);
            archivedNow();
        }
        settings = settings.withKeyFile(older);

        try (ArchiveReader archive = open()) {
            assertThatThrownBy(() -> keysAt(archive, RestoreTarget.LATEST, ""))
                    .hasMessageContaining("may be the only one, but it is encrypted");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void segment_missingOrDamaged_failsTheRestore_whichNamesTheLastGoodTime(boolean isMissing) throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "good");
        archivedNow();
        ObjectName good = store.restorableRanges().get(0).last();
        put(node, "k", "later");
        archivedNow();
        long end = archivedNow();
        node.close();
        ObjectName next = store.restorableRanges().get(0).segments().stream()
                .filter(name -> name.number() == good.number() + 1)
                .findAny()
                .orElseThrow();
        if (isMissing) {
            store.objects.remove(next.toString());
        } else {
            store.objects.get(next.toString())[20] ^= 1;
        }

        assertThatThrownBy(() -> keysAt(end), "A3")
                .hasMessageContaining("the last good time before it is " + TimestampFormat.of(good.millis()));
        assertThatThrownBy(this::verify).hasMessageContaining(TimestampFormat.of(good.millis()));
        assertThat(keysAt(good.millis())).containsExactly("k=good");
        try (ArchiveReader archive = open()) {
            assertThatThrownBy(() -> keysAt(archive, RestoreTarget.LATEST, ""), "A3")
                    .hasMessageContaining(TimestampFormat.of(good.millis()));
        }
    }

    @Test
    void base_ofTheNewestChainMissing_isReported_andNoOlderChainIsTheLatest() throws IOException {
        startAndAwaitBase("a").close();
        Set<String> older = Set.copyOf(store.objects.keySet());
        allowEmptyStart("b");
        startAndAwaitBase("b").close();
        store.objects.keySet().removeIf(name -> name.endsWith(".base") && !older.contains(name));

        try (ArchiveReader archive = open()) {

            assertThatThrownBy(() -> keysAt(archive, RestoreTarget.LATEST, ""))
                    .hasMessageContaining("a base or a segment for that is missing");
        }
    }

    @Test
    void store_comesBackEmpty_getsANewBase() throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "v");
        store.fails = call -> true;
        await().atMost(TIMEOUT).until(() -> !status(node).getArchiveProblem().isEmpty());
        store.objects.clear();
        store.fails = call -> false;

        assertThat(keysAt(archivedNow())).containsExactly("k=v");
    }

    @Test
    void bucketRule_removesTheLog_baseRestoresAlone_andTheNextLeaderMakesANewOne() throws IOException {
        KvNode first = start("a", Upkeep.DEFAULT);
        put(first, "k", "v");
        first.close();
        startAndAwaitBase("a").close();
        store.objects.keySet().removeIf(name -> name.endsWith(".segment"));

        try (ArchiveReader archive = open()) {
            assertThat(keysAt(archive, RestoreTarget.LATEST, "")).containsExactly("k=v");
        }
        put(start("a"), "k", "w");
        assertThat(keysAt(archivedNow())).containsExactly("k=w");
    }

    @Test
    void retention_deletesOnlyOwnExpiredObjects_andARefusalStopsNoArchiving() throws IOException {
        KvNode node = startAndAwaitBase("a");
        node.close();
        LeaderRun own = store.catalog().bases().get(0).run();
        long longAgo = Instant.now().minus(Duration.ofDays(30)).toEpochMilli();
        ObjectName expired = new ObjectName(
                LeaderRun.first(own.clusterId(), longAgo, own.timeline(), 1), 1, longAgo, 1, 0, ObjectName.Kind.BASE);
        ObjectName needed = new ObjectName(expired.run(), 2, longAgo + 1, 1, 0, ObjectName.Kind.BASE);
        ObjectName foreign = new ObjectName(
                LeaderRun.first(own.clusterId(), longAgo, own.timeline() + 1, 2),
                1,
                longAgo,
                1,
                0,
                ObjectName.Kind.BASE);
        Stream.of(expired, needed, foreign).forEach(name -> store.objects.put(name.toString(), new byte[0]));

        for (boolean refuses : List.of(true, false)) {
            AtomicInteger asked = new AtomicInteger();
            store.fails = call -> call.startsWith("delete") && asked.incrementAndGet() > 0 && refuses;
            store.objects.keySet().removeIf(name -> name.endsWith(".segment")); // so that a base is due
            KvNode again = start("a");
            await().atMost(TIMEOUT).until(() -> asked.get() > 0);
            archivedNow();
            again.close();
            assertThat(store.objects.containsKey(expired.toString())).isEqualTo(refuses);
        }
        assertThat(store.objects).as("A5").containsKeys(needed.toString(), foreign.toString());
    }

    @Test
    void key_replaced_oldObjectsNeedTheOldKey_andNothingIsReadable() throws IOException {
        Path keys = Files.writeString(temp.resolve("keys"), "01".repeat(32) + "\n");
        settings = settings.withKeyFile(keys);
        KvNode node = startAndAwaitBase("a");
        put(node, "password", "swordfish");
        archivedNow();
        node.close();
        Files.writeString(
                keys, "\ufeff# new\r\n" + Base64.getEncoder().encodeToString(new byte[32]) + "\r\n" + "01".repeat(32));
        put(start("a"), "other", "1");
        long millis = archivedNow();

        assertThat(keysAt(millis)).containsExactly("other=1", "password=swordfish");
        assertThat(store.objects.values())
                .noneMatch(object -> new String(object, StandardCharsets.ISO_8859_1).contains("swordfish"));
        Files.writeString(keys, "00".repeat(32));
        assertThatThrownBy(() -> keysAt(millis))
                .hasMessageContaining("encrypted with the key 72cd6e8422c407fb: add that key");
    }

    @Test
    void laterBase_isComparedWithTheLog_andAnOlderOneStandsInIfItIsDamaged() throws IOException {
        KvNode node = startAndAwaitBase("a");
        put(node, "k", "1");
        archivedNow();
        node.close();
        ObjectName first = store.catalog().bases().get(0);
        byte[] hidden = store.objects.remove(first.toString());
        KvNode again = startAndAwaitBase("a");
        store.objects.put(first.toString(), hidden);
        put(again, "k", "2");
        long millis = archivedNow();
        verify();
        ObjectName second = store.catalog().bases().get(1);

        store.objects.get(second.toString())[20] ^= 1;
        assertThat(keysAt(millis)).containsExactly("k=2");

        again.close();
        MemoryStore other = new MemoryStore();
        KvNode stranger = start("b", Upkeep.DEFAULT.withArchive(ArchiveSettings.at(other.url)));
        await().atMost(TIMEOUT).until(() -> !other.catalog().bases().isEmpty());
        stranger.close();
        try (EncryptingStore from = EncryptingStore.open(other.url, Optional.empty(), false);
                EncryptingStore to = EncryptingStore.open(store.url, Optional.empty(), false)) {
            store.objects.remove(second.toString());
            to.put(to.seal(
                    second.toString(), from.get(other.catalog().bases().get(0).toString())));
        }
        assertThatThrownBy(this::verify)
                .as("A1")
                .hasMessageMatching(".*(differs from what the log|does not continue).*");
    }

    /** Each release adds an archive, which {@code StoredArchive} makes it write. Later ones must execute its commands alike. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/stored-by-1024845.zip.gz",
                "/stored-by-99c97de.zip.gz",
                "/stored-by-ffa0031.zip.gz",
                "/stored-by-b35720a.zip.gz",
                "/stored-by-90336de.zip.gz",
                "/stored-by-b1db35f.zip.gz"
            })
    void encryptedArchiveOfARelease_isReplayedToTheSameState(String sample) throws IOException {
        try (ZipInputStream in =
                new ZipInputStream(new GZIPInputStream(getClass().getResourceAsStream(sample)))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().startsWith("archive.")) {
                    Files.copy(in, temp.resolve(entry.getName()));
                } else if (entry.getName().startsWith("archive/") && !entry.isDirectory()) {
                    store.objects.put(entry.getName().substring("archive/".length()), in.readAllBytes());
                }
            }
        }
        assertThatThrownBy(this::verify).hasMessageContaining("encrypted");
        settings = settings.withKeyFile(temp.resolve("archive.key"));

        verify();
        try (ArchiveReader archive = open();
                ReplayedState replay = archive.restore(RestoreTarget.LATEST, "", temp, ReadProgressListener.NONE)) {
            assertThat(keysOf(replay)).containsExactly("carts/ada=tea", "visits=5");
            assertThat(replay.hash().hash()).hasToString(Files.readString(temp.resolve("archive.hash")));
        }
    }

    @Test
    void archiveOfRelease040_isReplayedToTheSameState() throws IOException {
        try (ZipInputStream in = new ZipInputStream(getClass().getResourceAsStream("/archived-by-0.4.0.zip"))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                store.objects.put(entry.getName(), in.readAllBytes());
            }
        }

        try (ArchiveReader archive = open();
                ReplayedState replay = archive.restore(RestoreTarget.LATEST, "", temp, ReadProgressListener.NONE)) {
            assertThat(replay.hash().hash()).as("as its member answered").isEqualTo(2_031_564_222);
            assertThat(replay.warnings()).singleElement().asString().contains("passwords");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://example.invalid/b | add ?endpoint=",
                "s3://key:secret@bucket/p | must not hold credentials",
                "s3://bucket/p | lockstep-s3",
                "~/archive | neither a folder",
                "DATA/archive | inside the data directory"
            })
    void start_wrongUrl_isRefusedInOneLine(String url, String why) {
        settings = ArchiveSettings.at(url.replace("DATA", temp.resolve("a").toString()));

        assertThatThrownBy(() -> start("a")).hasMessageContaining(why).hasMessageNotContaining("secret");
    }
}
