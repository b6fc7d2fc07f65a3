package io.lockstep.client;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks and elections on three real nodes. */
@Tag("full")
class LocksTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TTL = Duration.ofSeconds(60);

    LocksTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void lock_isHeldByOneAtATime() {
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger turns = new AtomicInteger();
        List<CompletableFuture<Void>> all = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 8; i++) {
            all.add(CompletableFuture.runAsync(() -> {
                try (Lease lease = client.keys().openLease(TTL);
                        Lock lock = client.keys().lock("one", lease, TIMEOUT)) {
                    assertThat(holders.incrementAndGet()).isEqualTo(1);
                    assertThat(lock.isHeld()).isTrue();
                    assertThat(client.keys()
                                    .commit(Txn.when(lock.held()).then(Op.put(bytes("under"), bytes("lock"))))
                                    .succeeded())
                            .isTrue();
                    turns.incrementAndGet();
                    holders.decrementAndGet();
                }
            }));
        }
        all.forEach(CompletableFuture::join);
        assertThat(turns).hasValue(8);
    }

    @Test
    void lockOfAHolderThatIsGone_isFreeAfterItsLease() {
        Lease gone = client.keys().openLease(Duration.ofSeconds(5));
        client.keys().lock("gone", gone, TIMEOUT);
        gone.leave();
        try (Lease lease = client.keys().openLease(TTL);
                Lock lock = client.keys().lock("gone", lease, TIMEOUT)) {
            assertThat(lock.isHeld()).isTrue();
            assertThat(gone.isAlive()).isFalse();
        }
    }

    @Test
    void waitThatIsOver_givesItsPlaceUp() {
        try (Lease lease = client.keys().openLease(TTL);
                Lease other = client.keys().openLease(TTL);
                Lock lock = client.keys().lock("over", lease, TIMEOUT)) {
            assertThatThrownBy(() -> client.keys().lock("over", other, Duration.ofMillis(500)))
                    .isInstanceOf(ClientException.class);
            await().atMost(TIMEOUT)
                    .until(() -> client.keys()
                                    .read("over/", GetOptions.DEFAULT.withPrefix())
                                    .count()
                            == 1);
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void waitThatIsCancelled_givesItsPlaceUp() {
        try (Lease lease = client.keys().openLease(TTL);
                Lease other = client.keys().openLease(TTL);
                Lock lock = client.keys().lock("cancelled", lease, TIMEOUT)) {
            CompletableFuture<Lock> waiting = client.keys().async().lock("cancelled", other, TIMEOUT.multipliedBy(9));
            await().atMost(TIMEOUT).until(() -> places("cancelled") == 2);
            waiting.cancel(true);
            await().atMost(TIMEOUT).until(() -> places("cancelled") == 1);
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void lockThatIsHeldTwiceByOneLease_isFreeWhenItIsClosedAsOften() {
        try (Lease lease = client.keys().openLease(TTL);
                Lease other = client.keys().openLease(TTL)) {
            Lock once = client.keys().lock("twice", lease, TIMEOUT);
            Lock again = client.keys().lock("twice", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = client.keys().async().lock("twice", other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("twice") == 2);
            once.close();
            for (int i = 0; i < 20; i++) {
                client.keys().async().lock("twice", lease, TIMEOUT).cancel(true);
            }
            assertThat(client.keys().commit(Txn.when(again.held())).succeeded()).isTrue();
            assertThat(waiting).isNotDone();
            again.close();
            assertThat(waiting.join().isHeld()).isTrue();
        }
    }

    @Test
    void lockThatIsWonWhileItsCallerCancels_isGivenUp() {
        try (Lease lease = client.keys().openLease(TTL)) {
            for (int i = 0; i < 50; i++) {
                CompletableFuture<Lock> won = client.keys().async().lock("late", lease, TIMEOUT);
                long until = System.nanoTime() + i * 100_000L;
                while (System.nanoTime() < until) {
                    Thread.onSpinWait();
                }
                if (!won.cancel(true)) {
                    won.join().close();
                }
            }
            await().atMost(TIMEOUT).during(Duration.ofMillis(300)).until(() -> places("late") == 0);
        }
    }

    @Test
    void waitUnderALeaseThatEnds_ends() {
        try (Lease lease = client.keys().openLease(TTL);
                Lock lock = client.keys().lock("ends", lease, TIMEOUT)) {
            Lease other = client.keys().openLease(TTL);
            CompletableFuture<Lock> waiting = client.keys().async().lock("ends", other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("ends") == 2);
            other.close();
            assertThatThrownBy(waiting::join).hasMessageContaining("its lease was closed");
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void waitAtANodeThatIsCutOff_continuesAtAnother() {
        int away = (cluster.awaitLeader() + 1) % 3;
        try (KvClient there = KvClient.builder()
                        .endpoints(
                                cluster.endpoint(away),
                                cluster.endpoint((away + 1) % 3),
                                cluster.endpoint((away + 2) % 3))
                        .build();
                Lease lease = client.keys().openLease(Duration.ofSeconds(20));
                Lease other = there.keys().openLease(Duration.ofSeconds(20))) {
            Lock lock = client.keys().lock("cut", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = there.keys().async().lock("cut", other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("cut") == 2);
            cluster.isolate(away);
            lock.close();
            assertThat(waiting.join().isHeld()).isTrue();
        } finally {
            cluster.recover();
        }
    }

    private long places(String name) {
        return client.keys().read(name + "/", GetOptions.DEFAULT.withPrefix()).count();
    }

    @Test
    void waits_ofAClientThatMayMakeOneCallAtATime_letTheHolderGoOn() {
        try (KvClient narrow = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .limits(new CallLimits(1, 1 << 20, 10))
                        .build();
                Lease lease = narrow.keys().openLease(TTL);
                Lease other = narrow.keys().openLease(TTL)) {
            Lock lock = narrow.keys().lock("narrow", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = narrow.keys().async().lock("narrow", other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("narrow") == 2);
            narrow.keys().put("under", "lock");
            lock.close();
            assertThat(waiting.join().isHeld()).isTrue();
        }
    }

    @Test
    void lockThatIsClosedWhileTheClientHasNoRoomForCalls_isFreeAllTheSame() {
        try (KvClient narrow = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .limits(new CallLimits(1, 1 << 20, 0))
                        .build();
                Lease lease = narrow.keys().openLease(TTL)) {
            Lock lock = narrow.keys().lock("full", lease, TIMEOUT);
            AtomicBoolean closed = new AtomicBoolean();
            CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
                while (!closed.get()) {
                    narrow.keys()
                            .async()
                            .put("other", "1")
                            .handle((put, full) -> null)
                            .join();
                }
            });
            lock.close(); // has to try again and again
            closed.set(true);
            others.join();
            await().atMost(TIMEOUT).until(() -> places("full") == 0);
        }
    }

    @Test
    void waitAtANodeThatDies_continuesAtAnother() {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(15));
                Lease other = client.keys().openLease(Duration.ofSeconds(15));
                Lock lock = client.keys().lock("dies", lease, TIMEOUT)) {
            CompletableFuture<Lock> waiting = client.keys().async().lock("dies", other, TIMEOUT);
            await().atMost(TIMEOUT)
                    .until(() -> client.keys()
                                    .read("dies/", GetOptions.DEFAULT.withPrefix())
                                    .count()
                            == 2);
            cluster.kill(0);
            assertThat(waiting).isNotDone();
            lock.close();
            assertThat(waiting.join().isHeld()).isTrue();
            cluster.restart(0);
        }
    }

    @Test
    void election_hasOneLeaderAndObserversSeeThemAll() {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Lease first = client.keys().openLease(TTL);
                Lease second = client.keys().openLease(TTL);
                Observer observer = client.elections()
                        .observe(
                                bytes("who"),
                                leader -> seen.add(leader.getKv().getValue().toStringUtf8()))) {
            assertThat(client.keys().leader("who")).isEmpty();
            Leadership one = client.keys().campaign("who", "one", first, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> seen.contains("one"));
            CompletableFuture<Leadership> two = client.keys().async().campaign("who", "two", second, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("who") == 2);
            one.proclaim("uno");
            await().atMost(TIMEOUT).until(() -> seen.contains("uno"));
            assertThat(client.keys().leader("who").orElseThrow().value()).isEqualTo("uno");
            assertThat(two).isNotDone();
            assertThat(one.isLeader()).isTrue();
            one.close();
            assertThat(two.join().isLeader()).isTrue();
            await().atMost(TIMEOUT).until(() -> seen.contains("two"));
            assertThat(seen).containsExactly("one", "uno", "two");
            assertThat(one.isLeader()).isFalse();
            assertThatThrownBy(() -> one.proclaim("late")).hasMessageContaining("election: not leader");
            assertThat(client.keys()
                            .commit(Txn.when(one.leads()).then(Op.put(bytes("late"), bytes("1"))))
                            .succeeded())
                    .isFalse();
        }
    }
}
