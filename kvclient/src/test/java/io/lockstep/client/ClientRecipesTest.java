package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Read-write locks, semaphores and barriers on three real nodes. */
@Tag("full")
class ClientRecipesTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration TTL = Duration.ofSeconds(60);

    private final Keyspace kv = client.keys();

    ClientRecipesTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private long keys(String start) {
        return kv.list(start).count();
    }

    @Test
    void readLocks_areHeldTogether_andExcludeWriters() {
        try (Lease lease = kv.openLease(TTL);
                Lease other = kv.openLease(TTL)) {
            Lock one = kv.readLock("rw", lease, TIMEOUT);
            Lock two = kv.readLock("rw", other, TIMEOUT);
            CompletableFuture<Lock> writer = client.keys().async().writeLock("rw", other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> keys("rw/") == 3);
            assertThatThrownBy(() -> kv.readLock("rw", lease, SHORT))
                    .hasMessageContaining("waited behind other callers");
            one.close();
            assertThat(writer).isNotDone();
            two.close();

            Lock written = writer.join();

            assertThat(written.revision()).isGreaterThan(two.revision());
            assertThat(kv.commit(Txn.when(written.held())).succeeded()).isTrue();
            assertThat(kv.commit(Txn.when(two.held())).succeeded()).isFalse();
            assertThatThrownBy(() -> kv.writeLock("rw", lease, SHORT)).isInstanceOf(DefiniteFailure.class);
            written.close();
            kv.readLock("rw", lease, TIMEOUT).close();
        }
    }

    @Test
    void permits_areHeldByAsManyAsThereAre() {
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(6);
        try (Lease lease = kv.openLease(TTL)) {
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            try (Lock permit = kv.permit("three", 3, lease, TIMEOUT)) {
                                most.accumulateAndGet(holders.incrementAndGet(), Math::max);
                                assertThat(kv.commit(Txn.when(permit.held())).succeeded())
                                        .isTrue();
                                holders.decrementAndGet();
                            }
                        },
                        threads));
            }
            all.forEach(CompletableFuture::join);
            assertThat(most.get()).isBetween(2, 3);
            assertThat(keys("three/")).isZero();
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void barrier_opensWhenAllAreThere_andAgain() {
        AtomicInteger before = new AtomicInteger();
        AtomicInteger inside = new AtomicInteger();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try (Lease lease = kv.openLease(TTL)) {
            for (int party = 0; party < 3; party++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            Barrier barrier = kv.barrier("start", 3);
                            for (int round = 1; round <= 5; round++) {
                                before.incrementAndGet();
                                barrier.enter(lease, TIMEOUT);
                                assertThat(before.get()).isGreaterThanOrEqualTo(3 * round);
                                inside.incrementAndGet();
                                barrier.leave(TIMEOUT);
                                assertThat(inside.get()).isGreaterThanOrEqualTo(3 * round);
                            }
                        },
                        threads));
            }
            all.forEach(CompletableFuture::join);
            assertThat(keys("start/")).isZero();
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void partyThatGivesUp_orWhoseLeaseEnds_doesNotCount() {
        Lease gone = kv.openLease(TTL);
        try (Lease lease = kv.openLease(TTL)) {
            Barrier one = kv.barrier("gone", 2);
            Barrier two = kv.barrier("gone", 2);
            assertThatThrownBy(() -> one.enter(lease, SHORT))
                    .hasMessageContaining("the barrier for 2 parties stayed closed");
            CompletableFuture<Barrier> waiting = two.enterAsync(gone, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> keys("gone/party/") == 1);
            assertThat(waiting).isNotDone();

            one.enter(lease, TIMEOUT);
            waiting.join();

            assertThatThrownBy(() -> one.enter(lease, TIMEOUT)).isInstanceOf(IllegalStateException.class);
            CompletableFuture<Barrier> leaving = one.leaveAsync(TIMEOUT);
            await().atMost(TIMEOUT).until(() -> keys("gone/party/") == 1);
            assertThat(leaving).isNotDone();
            gone.close();
            leaving.join();
            assertThatThrownBy(() -> one.leave(TIMEOUT)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void waitThatIsInterrupted_givesItsPlaceUp() throws InterruptedException {
        try (Lease lease = kv.openLease(TTL)) {
            Barrier barrier = kv.barrier("interrupted", 2);
            AtomicReference<Throwable> thrown = new AtomicReference<>();
            Thread party = new Thread(() -> thrown.set(catchThrowable(() -> barrier.enter(lease, TIMEOUT))));
            party.start();
            await().atMost(TIMEOUT).until(() -> keys("interrupted/") == 1);

            party.interrupt();
            party.join();

            assertThat(thrown.get()).isInstanceOf(CancellationException.class);
            await().atMost(TIMEOUT).until(() -> keys("interrupted/") == 0);
            assertThatThrownBy(() -> barrier.enter(lease, SHORT)).hasMessageContaining("stayed closed");
        }
    }

    @Test
    void waitsWhoseMemberDies_goOnAtAnother() {
        try (Lease lease = kv.openLease(Duration.ofSeconds(20))) {
            Barrier barrier = kv.barrier("dies", 2);
            Lock writer = kv.writeLock("dies", lease, TIMEOUT);
            Lock permit = kv.permit("dies/few", 1, lease, TIMEOUT);
            CompletableFuture<Lock> reading = client.keys().async().readLock("dies", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = client.keys().async().permit("dies/few", 1, lease, TIMEOUT);
            CompletableFuture<Barrier> entering = kv.barrier("dies", 2).enterAsync(lease, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> keys("dies/") == 5);
            cluster.kill(0);

            writer.close();
            permit.close();
            barrier.enter(lease, TIMEOUT);

            assertThat(reading.join().isHeld()).isTrue();
            assertThat(waiting.join().isHeld()).isTrue();
            entering.join();
        } finally {
            cluster.recover();
        }
    }

    @Test
    void party_whoseRequestsComeOnceMoreAfterItHasLeft_staysOutside() {
        LostResponses lost = new LostResponses();
        try (KvClient unlucky = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .interceptors(lost)
                        .build();
                Lease lease = kv.openLease(TTL)) {
            Barrier barrier = unlucky.keys().barrier("late", 1);
            barrier.enter(lease, TIMEOUT);
            barrier.leave(TIMEOUT);
            assertThat(lost.lost).hasPositiveValue();
            assertThat(keys("late/party/")).isZero();

            lost.repeatAll(client);

            assertThat(keys("late/party/")).isZero();
        }
    }

    @Test
    void session_thatGetsAPermitOrEnters_seesWhatCameBefore() {
        Session session = client.session();
        Keyspace keys = session.keys().withPrefix("session/");
        try (Lease lease = kv.openLease(TTL);
                Lock permit = keys.permit("few", 2, lease, TIMEOUT)) {
            assertThat(session.token().revision()).isGreaterThanOrEqualTo(permit.revision());
            assertThat(keys.commit(Txn.when(permit.held())).succeeded()).isTrue();
            Barrier barrier = keys.barrier("barrier", 1);
            long written = kv.put("session/a", "1").revision().orElseThrow();
            barrier.enter(lease, TIMEOUT);
            assertThat(session.token().revision()).isGreaterThan(written);
            long writtenInside = kv.put("session/a", "2").revision().orElseThrow();
            barrier.leave(TIMEOUT);
            assertThat(session.token().revision()).isGreaterThan(writtenInside);
        }
    }

    @Test
    void numbersBelowOne_areRefused() {
        try (Lease lease = kv.openLease(TTL)) {
            assertThatThrownBy(() -> kv.permit("none", 0, lease, TIMEOUT))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("not 0");
            assertThatThrownBy(() -> kv.barrier("none", 0))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("not 0");
        }
    }
}
