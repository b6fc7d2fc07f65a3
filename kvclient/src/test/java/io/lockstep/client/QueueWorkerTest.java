package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Workers on a real node. Closing a client stops its workers. */
@Tag("full")
@Lockstep(nodes = 1)
@Timeout(180)
final class QueueWorkerTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final WorkerOptions AT_ONCE =
            WorkerOptions.DEFAULT.delays(Duration.ZERO, Duration.ZERO).stopTimeout(LONG);

    private final EmbeddedCluster cluster;
    private final KvClient client;
    private final Keyspace keys;
    private final List<String> handled = new CopyOnWriteArrayList<>();

    QueueWorkerTest(EmbeddedCluster cluster) {
        this.cluster = cluster;
        this.client = KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(LONG)
                .leaseTtl(HOUR)
                .build();
        this.keys = client.keys();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private void note(WorkQueue.Item item) {
        handled.add(item.value() + item.attempt());
    }

    private static void awaitEmpty(WorkQueue queue) {
        await().atMost(LONG).until(() -> queue.length() == 0);
    }

    private WorkQueue.Item deadLetter(WorkQueue queue) {
        return queue.deadLetters().take(keys.openLease(HOUR), LONG).orElseThrow();
    }

    @Test
    void items_whoseHandlerReturns_areFinishedInOrder_andLeaveNothingBehind() {
        WorkQueue queue = keys.withPrefix("team/").queue("plain");
        queue.add("a");
        queue.add("b");
        QueueWorker worker = queue.worker(AT_ONCE, item -> {
            note(item);
            if (item.value().equals("b")) {
                item.done(Txn.of(Op.put("b", "done")));
            }
        });
        assertThat(worker.start().start().isRunning()).isTrue();
        awaitEmpty(queue);
        worker.stop();
        worker.stop();
        assertThat(worker.isRunning()).isFalse();
        assertThat(handled).containsExactly("a1", "b1");
        assertThat(keys.get("team/b")).contains("done");
        assertThat(keys.list("team/plain.queue/about/")).isEmpty();
        assertThat(keys.list("team/plain.queue/taken/")).isEmpty();

        worker.start();
        queue.add("c");
        awaitEmpty(queue);
        assertThat(handled).containsExactly("a1", "b1", "c1");

        client.close();
        assertThat(worker.isRunning()).isFalse();
        assertThatThrownBy(worker::start).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void worker_withThreeThreads_handlesThreeItemsAtOnce() {
        WorkQueue queue = keys.queue("three");
        CyclicBarrier all = new CyclicBarrier(3);
        queue.worker(AT_ONCE.threads(3), item -> all.await()).start();
        List.of("a", "b", "c").forEach(queue::add);
        awaitEmpty(queue);
        assertThat(queue.deadLetters().length()).isZero();
    }

    @Test
    void item_thatAlwaysFails_becomesADeadLetter_andCanBePutBack() {
        WorkQueue queue = keys.queue("failing");
        queue.add("a");
        QueueWorker worker = queue.worker(AT_ONCE.attempts(3), item -> {
                    note(item);
                    if (handled.size() <= 3) {
                        throw new IOException("no mail server " + item.attempt());
                    }
                })
                .start();
        WorkQueue.Item dead = deadLetter(queue);
        assertThat(dead.value()).isEqualTo("a");
        assertThat(dead.failure()).contains(new WorkQueue.Failure(3, "java.io.IOException: no mail server 3"));
        assertThat(queue.length()).isZero();
        assertThat(queue.retryDeadLetters()).as("a letter that is taken").isZero();

        dead.release(Duration.ZERO);
        await().atMost(LONG).until(() -> queue.retryDeadLetters() == 1);
        awaitEmpty(queue);
        worker.stop();
        assertThat(handled).containsExactly("a1", "a2", "a3", "a1");
        assertThat(queue.deadLetters().length()).isZero();
    }

    @Test
    void item_whoseMoveToTheDeadLettersMeetsAnOutage_isReleasedWithoutADelay() {
        keys.queue("outage").add("a");
        ClientLink link = cluster.link("outage");
        List<Object> sent = new CopyOnWriteArrayList<>();
        try (KvClient cutOff = KvClient.builder()
                .endpoints(link.endpoints().get(0))
                .timeout(Duration.ofSeconds(1))
                .leaseTtl(Duration.ofSeconds(5))
                .interceptors(new RequestRecorder(sent))
                .build()) {
            cutOff.keys()
                    .queue("outage")
                    .worker(AT_ONCE.attempts(1), item -> {
                        link.cut();
                        sent.clear();
                        note(item);
                        throw new IOException("no mail server");
                    })
                    .start();

            await().atMost(LONG).until(() -> !handled.isEmpty() && sent.stream().anyMatch(QueueWorkerTest::isRelease));

            assertThat(sent).noneMatch(request -> request instanceof LeaseGrantRequest timer && timer.getTTL() > 5);
        } finally {
            cluster.heal();
        }
    }

    private static boolean isRelease(Object request) {
        return request instanceof TxnRequest txn
                && txn.getSuccessCount() == 1
                && txn.getSuccess(0)
                        .getRequestDeleteRange()
                        .getKey()
                        .toStringUtf8()
                        .contains("/taken/");
    }

    private record RequestRecorder(List<Object> sent) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q request) {
                    sent.add(request);
                    super.sendMessage(request);
                }
            };
        }
    }

    @Test
    void item_whoseTransactionDoesNotHold_isNotFinishedByReturning() {
        WorkQueue queue = keys.queue("unmet");
        queue.add("a");
        queue.worker(AT_ONCE.attempts(2), item -> item.done(Txn.when(Compare.exists("never"))))
                .start();
        assertThat(deadLetter(queue).failure())
                .contains(new WorkQueue.Failure(2, "a condition of item.done(txn) did not hold"));
    }

    @Test
    void item_thatKillsItsWorkers_becomesADeadLetter() {
        WorkQueue queue = keys.queue("killer");
        queue.add("a");
        for (int attempt = 1; attempt <= 2; attempt++) {
            try (Lease dying = keys.openLease(HOUR)) {
                assertThat(queue.take(dying, LONG).orElseThrow().attempt()).isEqualTo(attempt);
            }
        }
        queue.worker(AT_ONCE.attempts(2), this::note).start();
        assertThat(deadLetter(queue).failure())
                .contains(new WorkQueue.Failure(2, "the worker died, lost its lease or released the item"));
        assertThat(handled).isEmpty();
    }

    @Test
    void deadLetter_whoseWorkerDiedWhileMovingIt_countsOnlyItsAttempts() {
        WorkQueue queue = keys.queue("moved twice");
        queue.add("a");
        for (int claim = 1; claim <= 2; claim++) {
            try (Lease dying = keys.openLease(HOUR)) {
                assertThat(queue.take(dying, LONG)).isPresent();
            }
        }
        queue.worker(AT_ONCE.attempts(1), this::note).start();
        assertThat(deadLetter(queue).failure().orElseThrow().attempts()).isEqualTo(1);
    }

    @Test
    void item_thatWaitsForItsNextAttempt_doesNotBlockTheOthers() {
        WorkQueue queue = keys.queue("waiting");
        List.of("bad", "good").forEach(queue::add);
        queue.worker(AT_ONCE.delays(HOUR, HOUR), item -> {
                    note(item);
                    if (item.value().equals("bad")) {
                        throw new AssertionError("an error counts like an exception");
                    }
                })
                .start();
        await().atMost(LONG).until(() -> queue.length() == 1);
        assertThat(handled).containsExactly("bad1", "good1");

        client.leases()
                .revoke(keys.list("waiting.queue/taken/").first().orElseThrow().lease())
                .join(); // the hour is over
        await().atMost(LONG).until(() -> handled.contains("bad2"));
    }

    @Test
    void stop_whileAHandlerRuns_waitsForIt_andTakesNoMore() throws InterruptedException {
        WorkQueue queue = keys.queue("graceful");
        List.of("a", "b").forEach(queue::add);
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        QueueWorker worker = queue.worker(AT_ONCE, item -> {
                    entered.countDown();
                    proceed.await();
                })
                .start();
        entered.await();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(worker::stop, task -> new Thread(task).start());
        await().atMost(LONG).until(() -> !worker.isRunning());
        assertThat(stopped).isNotDone();
        proceed.countDown();
        stopped.join();
        assertThat(queue.items(5)).extracting(KeyValue::value).containsExactly("b");
    }

    @Test
    void stop_afterItsTimeout_interruptsTheHandler_andCostsNoAttempt() throws InterruptedException {
        WorkQueue queue = keys.queue("abandoned");
        queue.add("a");
        BlockingQueue<String> steps = new LinkedBlockingQueue<>();
        QueueWorker worker = queue.worker(AT_ONCE.stopTimeout(Duration.ZERO), item -> returnWhenInterrupted(steps))
                .start();
        assertThat(steps.take()).isEqualTo("entered");
        worker.stop();
        assertThat(steps.take()).isEqualTo("interrupted");
        assertThat(queue.take(keys.openLease(HOUR), LONG).orElseThrow().attempt())
                .isEqualTo(1);
    }

    private static void returnWhenInterrupted(BlockingQueue<String> steps) {
        steps.add("entered");
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException interrupted) {
            steps.add("interrupted");
        }
    }

    @Test
    void stop_calledByTheHandler_letsItFinish() {
        WorkQueue queue = keys.queue("self");
        List.of("a", "b").forEach(queue::add);
        CompletableFuture<QueueWorker> self = new CompletableFuture<>();
        self.complete(queue.worker(AT_ONCE, item -> self.join().stop()));
        self.join().start();
        await().atMost(LONG).until(() -> queue.length() == 1);
        assertThat(self.join().isRunning()).isFalse();
    }

    @Test
    void worker_thatIsCutOff_interruptsItsHandler_andContinuesAfterwards() throws InterruptedException {
        WorkQueue queue = keys.queue("cut");
        queue.add("a");
        ClientLink link = cluster.link("worker");
        BlockingQueue<String> steps = new LinkedBlockingQueue<>();
        AtomicBoolean first = new AtomicBoolean(true);
        try (KvClient remote = KvClient.builder()
                .endpoints(link.endpoints().toArray(String[]::new))
                .leaseTtl(Duration.ofSeconds(3))
                .build()) {
            link.cut();
            remote.keys()
                    .queue("cut")
                    .worker(AT_ONCE.attempts(1000), item -> {
                        if (first.getAndSet(false)) {
                            returnWhenInterrupted(steps);
                        } else {
                            handled.add(item.attempt() > 1 ? "again" : "first");
                        }
                    })
                    .start();
            link.heal();
            assertThat(steps.take()).isEqualTo("entered");
            link.cut();
            assertThat(steps.take()).isEqualTo("interrupted");
            link.heal();
            awaitEmpty(queue);
        }
        assertThat(handled).containsOnly("again");
    }
}
