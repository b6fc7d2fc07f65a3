package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.internal.keys.ChunkedRangeScan;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On which threads a keyspace runs the user's code, and that its views agree. */
@Lockstep(nodes = 1)
@Tag("full")
final class KeyspaceThreadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EmbeddedCluster cluster;
    private final KvClient client;
    private final Keyspace keys;

    KeyspaceThreadsTest(EmbeddedCluster cluster) {
        this.cluster = cluster;
        this.client = builder().build();
        this.keys = client.keys().withPrefix(UUID.randomUUID() + "/");
    }

    private KvClientBuilder builder() {
        return KvClient.builder().endpoints(cluster.endpoint(0)).timeout(TIMEOUT);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void codec_ofABlockingCall_runsOnTheCallersThread() {
        keys.put("k", "v");
        Codec<Thread> decodingThread = Codec.ofText(Thread::getName, text -> Thread.currentThread());

        assertThat(keys.get("k", decodingThread)).contains(Thread.currentThread());
        assertThat(keys.async().get("k", decodingThread).join().orElseThrow().getName())
                .contains("callback");
    }

    @Test
    void codec_thatThrows_failsTheCallWithItsException() {
        keys.put("k", "no number");
        Codec<Long> numbers = Codec.ofText(Object::toString, Long::valueOf);

        assertThatThrownBy(() -> keys.get("k", numbers)).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> keys.async().get("k", numbers).join()).hasCauseInstanceOf(NumberFormatException.class);
    }

    @Test
    void blockingCall_onTheEventLoop_isRefusedAndSendsNothing() {
        try (KvClient direct = builder().callbackExecutor(Runnable::run).build()) {
            keys.put("k", "v");
            CompletableFuture<Void> ran = new CompletableFuture<>();

            direct.caller().balancer().schedule(0, () -> {
                try {
                    keys.delete("k");
                    ran.complete(null);
                } catch (IllegalStateException refused) {
                    ran.completeExceptionally(refused);
                }
            });

            assertThatThrownBy(ran::join).hasMessageContaining("use keys().async() here");
            assertThat(keys.get("k")).contains("v");
        }
    }

    @Test
    void asyncScan_thatIsCancelled_stopsAfterItsChunk() throws InterruptedException {
        int count = ChunkedRangeScan.FIRST_KEYS * 2;
        keys.commit(Txn.of(IntStream.range(0, count)
                .mapToObj(i -> Op.put("list/" + i, "v"))
                .toArray(Op[]::new)));
        CompletableFuture<CompletableFuture<Served>> scan = new CompletableFuture<>();
        List<String> seen = new CopyOnWriteArrayList<>();
        CountDownLatch begun = new CountDownLatch(1);

        scan.complete(keys.async().scan("list/", each -> {
            scan.join().cancel(false);
            seen.add(each.key());
            begun.countDown();
        }));
        begun.await();
        client.close(); // waits for the thread of the scan

        assertThat(seen).hasSize(ChunkedRangeScan.FIRST_KEYS).allMatch(key -> key.startsWith("list/"));
    }

    @Test
    void conditionOfALock_inAnyOtherKeyspace_knowsItsWholeKey() {
        Keyspace other = client.session().keys().withPrefix(UUID.randomUUID() + "/");
        try (Lease lease = keys.openLease(TIMEOUT)) {
            Lock lock = keys.lock("lock", lease, TIMEOUT);
            Leadership won = keys.campaign("leader", "me", lease, TIMEOUT);
            Txn fenced = Txn.when(lock.held()).then(Op.txn(Txn.when(won.leads()).then(Op.put("report", "x"))));

            assertThat(other.commit(fenced).succeeded()).isTrue();
            assertThat(other.get("report")).contains("x");
            assertThat(keys.leader("leader").orElseThrow().key()).startsWith("leader/");
            lock.close();
            assertThat(other.commit(fenced).succeeded()).isFalse();
        }
    }

    @Test
    void session_withAPrefixAndAnotherTimeout_isStillTheSameSession() {
        Session session = client.session();

        Acked acked = session.keys()
                .withPrefix("a/")
                .withTimeout(TIMEOUT)
                .async()
                .withPrefix("b/")
                .put("k", "v")
                .join();

        assertThat(session.token().revision()).isEqualTo(acked.revision().orElseThrow());
        assertThat(client.keys().get("a/b/k")).contains("v");
    }
}
