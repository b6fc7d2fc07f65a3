package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts a queue's calls for each item. Handles share no state, so each one competes as a separate process would. */
@Tag("full")
@Timeout(300)
final class QueueCallsTest extends WithCompetingClients {
    private static final int MAX_CALLS_PER_ITEM = 6;

    private final AtomicInteger calls = new AtomicInteger();
    private final Keyspace counted = keysOf(connect(builder -> builder.listener(report -> {
        if (report.method().endsWith("/Txn")) {
            calls.incrementAndGet();
        }
    })));

    QueueCallsTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @ParameterizedTest
    @CsvSource({"1, 4, 100", "1, 1000, 1000", "128, 1, 1000", "8, 32, 1000"})
    void workers_withABacklog_needAtMostSixCallsForEachItem(int workers, int threads, int items)
            throws InterruptedException {
        fill(items);
        CountDownLatch left = new CountDownLatch(items);
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        AtomicInteger callsAtLastItem = new AtomicInteger();
        for (int i = 0; i < workers; i++) {
            start(threads, item -> {
                callsAtLastItem.set(calls.get());
                handled.add(item.value());
                left.countDown();
            });
        }

        left.await();
        until(() -> keys.queue("jobs").length() == 0);

        assertThat(handled).hasSize(items).doesNotHaveDuplicates();
        assertThat(callsAtLastItem.get()).as("calls").isLessThanOrEqualTo(MAX_CALLS_PER_ITEM * items);
    }

    @Test
    void workers_thatWaitForEachItem_needAtMostSixCallsForIt() throws InterruptedException {
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        start(4, item -> handled.add(item.value() + " " + item.attempt()));
        awaitIdle(4);

        List<Integer> counts = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            calls.set(0);
            keys.queue("jobs").add("item" + i);
            assertThat(handled.take()).isEqualTo("item" + i + " 1");
            awaitIdle(4);
            counts.add(calls.get());
        }

        // If the machine stalls, an item may arrive before the workers are idle.
        assertThat(counts.stream().sorted().toList().get(3))
                .as("the median of the calls %s", counts)
                .isLessThanOrEqualTo(MAX_CALLS_PER_ITEM);
    }

    @Test
    void take_thatWaitsWhileADeadLetterArrives_showsItsFailure() throws Exception {
        WorkQueue queue = keys.queue("jobs");
        Lease lease = keys.openLease(TTL);
        Future<Optional<WorkQueue.Item>> dead =
                inAnotherThread(() -> counted.queue("jobs").deadLetters().take(lease, LONG));
        awaitKeys("jobs.queue/dead.queue/takers/", 1);
        awaitNoCalls();

        queue.add("bad");
        queue.worker(WorkerOptions.DEFAULT.attempts(1), item -> item.release(Duration.ZERO))
                .start();

        assertThat(result(dead).orElseThrow().failure()).isPresent();
    }

    /** The test holds the permit, so a consumer that loses a claim can only continue after its timeout. */
    @ParameterizedTest
    @CsvSource({"0", "2000"})
    void takes_thatCompeteUntilTheirTimeout_getTheOldestItems(int timeoutMillis) throws Exception {
        fill(200);
        Lease lease = keys.openLease(TTL);
        Lock permit = keys.permit("jobs.queue/takers", 1, lease, LONG);
        Callable<String> take = () -> counted.queue("jobs")
                .take(lease, Duration.ofMillis(timeoutMillis))
                .orElseThrow()
                .value();

        List<String> taken = new ArrayList<>();
        for (Future<String> each :
                Stream.generate(() -> inAnotherThread(take)).limit(100).toList()) {
            taken.add(result(each));
        }

        permit.close();
        assertThat(taken)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 100).mapToObj(String::valueOf).toList());
    }

    private void fill(int items) {
        for (int first = 0; first < items; first += 100) {
            keys.commit(Txn.of(IntStream.range(first, first + 100)
                    .mapToObj(i -> Op.put("jobs.queue/items/" + (10_000 + i), String.valueOf(i)))
                    .toArray(Op[]::new)));
        }
    }

    private void start(int threads, QueueWorker.Handler handler) {
        counted.queue("jobs")
                .worker(WorkerOptions.DEFAULT.threads(threads), handler)
                .start();
    }

    private void awaitIdle(int consumers) {
        until(() -> keys.queue("jobs").length() == 0);
        awaitKeys("jobs.queue/takers/", consumers);
        awaitNoCalls();
    }

    private void awaitNoCalls() {
        AtomicInteger before = new AtomicInteger(-1);
        Awaitility.await()
                .atMost(LONG)
                .during(Duration.ofMillis(200))
                .until(() -> before.getAndSet(calls.get()) == calls.get());
    }
}
