package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.fixtures.Requests;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client keeps running while its cluster goes back to a backup, at the same address. */
@Tag("full")
final class AfterARestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private String url;
    private Map<String, String> peers;
    private KvNode node;
    private KvClient client;
    private Keyspace keys;

    @BeforeEach
    void start() throws IOException {
        url = "http://127.0.0.1:" + TestPortAllocator.take();
        peers = Map.of("n", "http://127.0.0.1:" + TestPortAllocator.take());
        startNode("before");
        client = KvClient.builder().endpoints(url).timeout(TIMEOUT).build();
        keys = client.keys();
    }

    /** Without numbers, the writes that must happen once use idempotency keys. */
    private void useIdempotencyKeys() {
        client.close();
        client = KvClient.builder()
                .endpoints(url)
                .timeout(TIMEOUT)
                .numberedWrites(false)
                .build();
        keys = client.keys();
    }

    private void startNode(String name) {
        node = KvNode.start(NodeConfig.embedded(folder.resolve(name))
                .memberOf("n", peers, name)
                .clientUrls(url)
                .build());
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private void backUp() throws IOException {
        try (OutputStream out = Files.newOutputStream(folder.resolve("backup"))) {
            client.maintenance().snapshot(Endpoint.parse(url), out, left -> {});
        }
    }

    private void restore() throws IOException {
        restore(0);
    }

    private void restore(long skippedRevisions) throws IOException {
        for (int i = 0; i < 50; i++) {
            keys.put("lost", "by the restore");
        }
        new BackupRestorer(
                        "n",
                        folder.resolve("after"),
                        Map.of("n", HostPort.parse("peer", peers.get("n"))),
                        "after",
                        skippedRevisions,
                        skippedRevisions > 0,
                        false)
                .from(folder.resolve("backup"));
        node.close();
        startNode("after");
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> keys.get("lost").isEmpty());
    }

    @Test
    void writesThatHappenOnce_whoseMarksWentBack_areStored() throws IOException {
        useIdempotencyKeys();
        Runnable addToEach = () -> {
            keys.queue("q").add("item");
            keys.add("counter", 1);
            keys.update("text", text -> Optional.of(text.orElse("") + "x"));
        };
        addToEach.run();
        backUp();
        addToEach.run();
        restore();

        addToEach.run();

        assertThat(keys.queue("q").length()).isEqualTo(2);
        assertThat(keys.get("counter")).contains("2");
        assertThat(keys.get("text")).contains("xx");
    }

    @Test
    void counter_whoseKeysWereImportedAgain_losesNoAddition() {
        useIdempotencyKeys();
        keys.add("counter", 1);
        var stored = client.raw().range(Requests.everything()).join().getKvsList();
        assertThat(stored).as("the counter and its idempotency key").hasSize(2);
        stored.forEach(key -> keys.put(key.getKey(), key.getValue(), PutOptions.DEFAULT));

        assertThat(keys.add("counter", 1)).isEqualTo(2);
        assertThat(keys.get("counter")).contains("2");
    }

    /** The long TTL keeps renewals away, which would notice the restore too. */
    @Test
    void mutex_thatAWaiterGotAfterTheBackup_isNotTakenByItsOldKey() throws Exception {
        try (KvClient first = KvClient.builder()
                .endpoints(url)
                .timeout(TIMEOUT)
                .leaseTtl(Duration.ofHours(1))
                .build()) {
            Mutex mutex = first.keys().mutex("m");
            assertThat(mutex.tryLock()).isTrue();
            CompletableFuture<Lock> waiter = keys.async().lock("m", keys.openLease(Duration.ofHours(1)), TIMEOUT);
            await().atMost(TIMEOUT).until(() -> keys.list("m/").count() == 2);
            backUp();
            mutex.unlock();
            Lock holder = waiter.join();
            restore();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> first.keys().get("lost").isEmpty());

            assertThat(mutex.tryLock()).isFalse();
            assertThat(keys.commit(Txn.when(holder.held())).succeeded()).isTrue();
        }
    }

    @Test
    void ownLease_afterARestore_deletesAReleasedKeyThatCameBackButNoNewHoldersKey() throws IOException {
        Lease lease = keys.openLease(Duration.ofSeconds(20));
        keys.lock("released", lease, TIMEOUT).close();
        Leadership leadership = keys.campaign("e", "resigned", lease, TIMEOUT);
        backUp();
        leadership.close();
        Lock lost = keys.lock("lost", lease, TIMEOUT);

        restore(1_000_000_000_000L);
        PutOptions leased = PutOptions.DEFAULT.lease(lease);
        String suffix = "/" + Long.toHexString(lease.id());
        keys.commit(Txn.of(Op.put("released" + suffix, "", leased), Op.put("lost" + suffix, "", leased)));
        lost.close();

        await().atMost(TIMEOUT).until(() -> keys.leader("e").isEmpty());
        assertThat(keys.get("released" + suffix)).isPresent();
        assertThat(keys.get("lost" + suffix)).isPresent();
    }

    @Test
    void mutexAndWorker_whoseKeysCameBack_workAgain() throws Exception {
        Mutex mutex = keys.mutex("m");
        assertThat(mutex.tryLock()).isTrue();
        backUp();
        try {
            mutex.unlock();
        } catch (LockLost onASlowMachine) {
            // Then the backup has a key that nobody renews, which is the easier case.
        }
        keys.queue("q")
                .worker(WorkerOptions.DEFAULT, item -> keys.put("handled", item.value()))
                .start();
        restore();

        keys.queue("q").add("item");

        await().atMost(TIMEOUT).until(() -> keys.get("handled").isPresent());
        try (KvClient other = KvClient.builder().endpoints(url).timeout(TIMEOUT).build()) {
            assertThat(other.keys().mutex("m").tryLock(TIMEOUT)).isTrue();
        }
    }

    /** Replaces the cluster with one of the same id, and fills that where the client can't reach it. */
    private void wipeAndRefill(Consumer<Keyspace> refill) {
        node.close();
        String elsewhere = "http://127.0.0.1:" + TestPortAllocator.take();
        EmbeddedConfig config = NodeConfig.embedded(folder.resolve("wiped")).memberOf("n", peers, "before");
        try (KvNode _ = KvNode.start(config.clientUrls(elsewhere).build());
                KvClient other =
                        KvClient.builder().endpoints(elsewhere).timeout(TIMEOUT).build()) {
            refill.accept(other.keys());
        }
        node = KvNode.start(config.clientUrls(url).build());
    }

    @Test
    void replica_ofAClusterThatWasRefilledPastItsRevision_reloads() {
        keys.put("r/old", "1");
        Replica replica = keys.replica("r/");

        wipeAndRefill(other -> List.of("r/a", "r/b", "r/c").forEach(key -> other.put(key, "2")));

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(replica.list()).extracting(KeyValue::key).containsExactly("r/a", "r/b", "r/c"));
    }

    @Test
    void watch_ofAClusterThatWasRefilledPastItsRevision_ends() {
        keys.put("k/old", "1");
        List<WatchEvent> events = new CopyOnWriteArrayList<>();
        CompletableFuture<ClientException> ended = new CompletableFuture<>();
        keys.watch(WatchOptions.prefix("k/"), events::add, ended::complete);

        wipeAndRefill(other -> List.of("k/a", "k/b", "k/c").forEach(key -> other.put(key, "2")));

        assertThat(ended).succeedsWithin(TIMEOUT);
        assertThat(ended.join()).hasMessageContaining("has seen revision 2 of another history");
        assertThat(events).isEmpty();
    }

    @Test
    void emptyReplica_ofAClusterThatWasRefilled_reloads() {
        keys.put("other", "1");
        Replica replica = keys.replica("r/");

        wipeAndRefill(other -> List.of("r/a", "b", "c").forEach(key -> other.put(key, "2")));

        await().atMost(TIMEOUT).until(() -> replica.get("r/a").isPresent());
    }

    @Test
    void observers_afterARestore_reportALeaderWithALowerRevision() throws IOException {
        keys.campaign("e", "restored", keys.openLease(Duration.ofHours(1)), TIMEOUT);
        backUp();
        keys.delete(KeyRange.prefix("e/"));
        keys.campaign("e", "lost", keys.openLease(Duration.ofHours(1)), TIMEOUT);
        AtomicReference<String> byService = new AtomicReference<>();
        AtomicReference<String> byKeyspace = new AtomicReference<>();
        client.elections()
                .observe(
                        ByteString.copyFromUtf8("e"),
                        leader -> byService.set(leader.getKv().getValue().toStringUtf8()));
        keys.observeLeader(
                "e", leader -> byKeyspace.set(leader.map(KeyValue::value).orElse("")));
        await().atMost(TIMEOUT).until(() -> "lost".equals(byService.get()) && "lost".equals(byKeyspace.get()));

        restore();

        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(byService).hasValue("restored"));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(byKeyspace.get()).isNotEqualTo("lost"));
    }

    @Test
    void leaseLatchAndSession_ofAClusterThatWasRefilled_noticeAndContinue() throws InterruptedException {
        Lease lease = keys.openLease(Duration.ofSeconds(10));
        LeaderLatch latch = keys.latch("l").start();
        assertThat(latch.await(TIMEOUT)).isTrue();
        Compare oldTerm = latch.term().orElseThrow().leads();
        Keyspace session = client.session().keys();
        session.put("k", "old");

        wipeAndRefill(other -> List.of("a", "b", "c", "k").forEach(key -> other.put(key, "new")));

        assertThat(lease.lost()).succeedsWithin(TIMEOUT);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> keys.commit(Txn.when(latch.term().orElseThrow().leads()))
                        .succeeded());
        assertThat(keys.commit(Txn.when(oldTerm)).succeeded()).isFalse();
        assertThat(session.get("k")).contains("new");
    }

    @Test
    void watch_ofAClusterThatWasWiped_reportsANewClusterAndNoCompaction() {
        keys.put("k", "v");
        CompletableFuture<ClientException> ended = new CompletableFuture<>();
        try (Watch _ = keys.watch(WatchOptions.prefix("k"), event -> {}, ended::complete)) {
            node.close();
            startNode("after");

            assertThat(ended).succeedsWithin(TIMEOUT);
            assertThat(ended.join())
                    .hasMessageContainingAll("a new cluster", "its revision is 1", "has seen revision 2")
                    .hasMessageNotContaining("compact");
            assertThat(ended.join().code()).isEqualTo(Status.Code.OUT_OF_RANGE);
        }
    }
}
