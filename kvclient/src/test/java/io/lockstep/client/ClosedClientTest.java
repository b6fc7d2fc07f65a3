package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls that come too late or with wrong arguments fail at once, and say truly that nothing has happened. */
@Lockstep(nodes = 1)
@Tag("full")
final class ClosedClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EmbeddedCluster cluster;
    private final KvClient client;
    private final String prefix = UUID.randomUUID() + "/";
    private final Keyspace keys;

    ClosedClientTest(EmbeddedCluster cluster) {
        this.cluster = cluster;
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(TIMEOUT)
                .leaseTtl(TIMEOUT)
                .build();
        keys = client.keys().withPrefix(prefix);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void close_whileThreadsWaitBehindALocalHolder_endsTheirWaits() {
        keys.mutex("m").lock();
        List<FutureTask<Void>> waits = List.of(waitForTheMutex(), waitForTheMutex());

        client.close();

        for (FutureTask<Void> wait : waits) {
            assertThatThrownBy(() -> wait.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasCauseInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("the client was closed");
        }
    }

    private FutureTask<Void> waitForTheMutex() {
        FutureTask<Void> wait = new FutureTask<>(keys.mutex("m")::lock, null);
        Thread thread = new Thread(wait);
        thread.setDaemon(true);
        thread.start();
        await().atMost(TIMEOUT).until(() -> thread.getState() == Thread.State.WAITING);
        return wait;
    }

    @Test
    void close_insideAWatchListener_returnsAndEndsTheWatchAndTheLeases() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Thread> closedBy = new CompletableFuture<>();
        keys.put("leased", "v", PutOptions.DEFAULT.lease(keys.openLease(Duration.ofHours(1))));
        keys.watch("k", event -> {
            seen.add(event.key());
            client.close();
            closedBy.complete(Thread.currentThread());
        });

        try (KvClient other = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(TIMEOUT)
                .build()) {
            Keyspace same = other.keys().withPrefix(prefix);
            same.commit(Txn.of(Op.put("k1", "v"), Op.put("k2", "v")));

            Thread listener = closedBy.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            await().atMost(TIMEOUT).until(() -> !listener.isAlive());
            await().atMost(TIMEOUT).until(() -> same.get("leased").isEmpty());
        }
        assertThat(seen).containsExactly("k1");
        assertThatThrownBy(() -> keys.get("k1"))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("the client was closed");
    }

    @Test
    void writesThatHappenOnce_afterOrDuringClose_failDefinitely() {
        assertThatThrownBy(() -> keys.update("k", before -> {
                    client.close();
                    return Optional.of("v");
                }))
                .isInstanceOf(DefiniteFailure.class);

        assertThatThrownBy(() -> keys.update("k", before -> Optional.of("v"))).isInstanceOf(DefiniteFailure.class);
        assertThatThrownBy(() -> keys.add("n", 1)).isInstanceOf(DefiniteFailure.class);
    }

    @Test
    void call_ofAnInterruptedThread_sendsNothing() {
        keys.put("k", "old");

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> keys.commitOnce(Txn.of(Op.put("k", "new"))))
                .isInstanceOf(CancellationException.class)
                .hasMessageContaining("nothing was sent");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(keys.read("k").first().orElseThrow().toString()).startsWith("k = old (revision ");
    }

    @Test
    void names_thatAreNullOrEmpty_areRefused() {
        assertThatThrownBy(() -> keys.queue(null)).hasMessage("the name is null");
        assertThatThrownBy(() -> keys.mutex("")).hasMessageStartingWith("the name is empty");
        assertThatThrownBy(() -> keys.latch("")).hasMessageStartingWith("the name is empty");
        assertThatThrownBy(() -> keys.watch("k", null)).hasMessage("listener");
    }

    @Test
    void close_duringAHandler_costsTheItemNoAttempt() throws InterruptedException {
        CountDownLatch handling = new CountDownLatch(1);
        keys.queue("q").add("item");
        keys.queue("q")
                .worker(WorkerOptions.DEFAULT, item -> {
                    handling.countDown();
                    new CountDownLatch(1).await();
                })
                .start();
        handling.await();

        client.close();

        try (KvClient next = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(TIMEOUT)
                .build()) {
            Keyspace same = next.keys().withPrefix(prefix);
            assertThat(same.queue("q")
                            .take(same.openLease(TIMEOUT), TIMEOUT)
                            .orElseThrow()
                            .attempt())
                    .isEqualTo(1);
        }
    }
}
