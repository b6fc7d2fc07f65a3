package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues on three real nodes. */
@Tag("full")
class WorkQueueTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofSeconds(60);

    WorkQueueTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void items_addedOneAfterTheOther_areTakenInThisOrder() {
        WorkQueue queue = client.keys().withPrefix("team/").queue("order");
        Codec<Integer> codec = Codec.ofText(String::valueOf, Integer::valueOf);
        try (Lease lease = client.keys().openLease(TTL)) {
            for (int i = 0; i < 20; i++) {
                queue.add(i, codec);
            }
            assertThat(queue.length()).isEqualTo(20);
            assertThat(queue.items(2).keyValues().stream().map(KeyValue::value)).containsExactly("0", "1");
            List<WorkQueue.Item> taken = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                taken.add(queue.take(lease, Duration.ZERO).orElseThrow());
                assertThat(taken.get(i).value(codec)).isEqualTo(i);
            }
            assertThat(queue.take(lease, Duration.ZERO)).isEmpty();
            assertThat(queue.take(lease, Duration.ofMillis(300))).isEmpty();
            taken.forEach(WorkQueue.Item::done);
            assertThat(queue.length()).isZero();
            assertThatThrownBy(taken.get(0)::done)
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("no longer has the item");
        }
    }

    @Test
    void item_whoseTakerIsGone_comesBack() {
        WorkQueue queue = client.keys().queue("back");
        queue.add("first");
        try (Lease lease = client.keys().openLease(TTL)) {
            Lease gone = client.keys().openLease(TTL);
            WorkQueue.Item lost = queue.take(gone, TIMEOUT).orElseThrow();
            CompletableFuture<Optional<WorkQueue.Item>> waiting =
                    CompletableFuture.supplyAsync(() -> queue.take(lease, TIMEOUT));
            await().atMost(TIMEOUT)
                    .until(() -> !client.keys()
                            .list("back.queue/takers/")
                            .keyValues()
                            .isEmpty());
            gone.close();
            WorkQueue.Item again = waiting.join().orElseThrow();
            assertThat(again.value()).isEqualTo("first");
            assertThatThrownBy(lost::done).isInstanceOf(DefiniteFailure.class);
            assertThat(client.keys().commit(Txn.when(lost.held())).succeeded()).isFalse();
            assertThat(client.keys().commit(Txn.when(again.held())).succeeded()).isTrue();
            again.release();
            assertThat(queue.take(lease, TIMEOUT)).isPresent();
        }
    }

    @Test
    void item_isFinishedTogetherWithATransaction_orNeither() {
        WorkQueue queue = client.keys().withPrefix("both/").queue("jobs");
        queue.add("job");
        try (Lease lease = client.keys().openLease(TTL)) {
            WorkQueue.Item item = queue.take(lease, TIMEOUT).orElseThrow();
            assertThat(item.done(Txn.when(Compare.exists("nobody"))
                            .then(Op.put("then", "1"))
                            .otherwise(Op.put("otherwise", "1"))))
                    .isFalse();
            assertThat(queue.length()).isEqualTo(1);
            assertThat(item.done(Txn.when(Compare.exists("otherwise")).then(Op.put("then", "1"))))
                    .isTrue();
            assertThat(queue.length()).isZero();
            assertThat(client.keys().get("both/then")).contains("1");
        }
    }

    @Test
    void items_ofManyTakersAndAdders_areEachFinishedOnce() {
        WorkQueue queue = client.keys().queue("many");
        List<String> finished = new CopyOnWriteArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(12);
        try (Lease lease = client.keys().openLease(TTL)) {
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int thread = 0; thread < 8; thread++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 5; i++) {
                                WorkQueue.Item item = queue.take(lease, TIMEOUT).orElseThrow();
                                item.done();
                                finished.add(item.value());
                            }
                        },
                        threads));
            }
            for (int thread = 0; thread < 4; thread++) {
                int first = thread * 10;
                all.add(CompletableFuture.runAsync(
                        () -> IntStream.range(first, first + 10).forEach(i -> queue.add("item " + i)), threads));
            }
            all.forEach(CompletableFuture::join);
            assertThat(finished).hasSize(40).doesNotHaveDuplicates();
            assertThat(queue.length()).isZero();
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void newItem_wakesFewOfManyTakers() {
        AtomicInteger calls = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(20);
        try (KvClient counted = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .listener(report -> {
                            if (report.method().endsWith("/Txn")) {
                                calls.incrementAndGet();
                            }
                        })
                        .build();
                Lease lease = client.keys().openLease(TTL)) {
            WorkQueue queue = counted.keys().queue("herd");
            List<CompletableFuture<Optional<WorkQueue.Item>>> takers = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                takers.add(CompletableFuture.supplyAsync(() -> queue.take(lease, TIMEOUT), threads));
            }
            await().atMost(TIMEOUT)
                    .until(() -> client.keys().list("herd.queue/takers/").count() == 20);
            AtomicInteger before = new AtomicInteger();
            await().atMost(TIMEOUT)
                    .during(Duration.ofMillis(500))
                    .until(() -> before.getAndSet(calls.get()) == calls.get());
            client.keys().queue("herd").add("one");
            await().atMost(TIMEOUT)
                    .until(() -> takers.stream().anyMatch(CompletableFuture::isDone)
                            && client.keys().list("herd.queue/takers/").count() == 19);
            assertThat(calls.get() - before.get()).isLessThan(10);
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void taker_thatIsInterrupted_leavesTheItemToOthers() throws InterruptedException {
        WorkQueue queue = client.keys().queue("interrupted");
        try (Lease lease = client.keys().openLease(TTL)) {
            AtomicBoolean cancelled = new AtomicBoolean();
            Thread taker = new Thread(() -> {
                try {
                    queue.take(lease, TIMEOUT);
                } catch (CancellationException expected) {
                    cancelled.set(true);
                }
            });
            taker.start();
            await().atMost(TIMEOUT)
                    .until(() -> client.keys().list("interrupted.queue/takers/").count() == 1);
            taker.interrupt();
            taker.join();
            assertThat(cancelled).isTrue();
            await().atMost(TIMEOUT)
                    .until(() -> client.keys().list("interrupted.queue/takers/").count() == 0);
            queue.add("left");
            assertThat(queue.take(lease, TIMEOUT)).isPresent();
        }
    }
}
