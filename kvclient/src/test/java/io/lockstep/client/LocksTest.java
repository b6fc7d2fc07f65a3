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
                try (Lease lease = client.sync().openLease(TTL);
                        Lock lock = client.sync().lock("one", lease, TIMEOUT)) {
                    assertThat(holders.incrementAndGet()).isEqualTo(1);
                    assertThat(lock.isHeld()).isTrue();
                    assertThat(client.sync()
                                    .commit(Txn.when(lock.held()).then(Op.put(bytes("under"), bytes("lock"))))
                                    .getSucceeded())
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
        Lease gone = client.sync().openLease(Duration.ofSeconds(5));
        client.sync().lock("gone", gone, TIMEOUT);
        gone.leave();
        try (Lease lease = client.sync().openLease(TTL);
                Lock lock = client.sync().lock("gone", lease, TIMEOUT)) {
            assertThat(lock.isHeld()).isTrue();
            assertThat(gone.isAlive()).isFalse();
        }
    }

    @Test
    void waitThatIsOver_givesItsPlaceUp() {
        try (Lease lease = client.sync().openLease(TTL);
                Lease other = client.sync().openLease(TTL);
                Lock lock = client.sync().lock("over", lease, TIMEOUT)) {
            assertThatThrownBy(() -> client.sync().lock("over", other, Duration.ofMillis(500)))
                    .isInstanceOf(ClientException.class);
            await().atMost(TIMEOUT)
                    .until(() -> client.sync()
                                    .get(bytes("over/"), GetOptions.DEFAULT.withPrefix())
                                    .getCount()
                            == 1);
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void waitThatIsCancelled_givesItsPlaceUp() {
        try (Lease lease = client.sync().openLease(TTL);
                Lease other = client.sync().openLease(TTL);
                Lock lock = client.sync().lock("cancelled", lease, TIMEOUT)) {
            CompletableFuture<Lock> waiting =
                    client.locks().acquire(bytes("cancelled"), other, TIMEOUT.multipliedBy(9));
            await().atMost(TIMEOUT).until(() -> places("cancelled") == 2);
            waiting.cancel(true);
            await().atMost(TIMEOUT).until(() -> places("cancelled") == 1);
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void lockThatIsHeldTwiceByOneLease_isFreeWhenItIsClosedAsOften() {
        try (Lease lease = client.sync().openLease(TTL);
                Lease other = client.sync().openLease(TTL)) {
            Lock once = client.sync().lock("twice", lease, TIMEOUT);
            Lock again = client.sync().lock("twice", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = client.locks().acquire(bytes("twice"), other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("twice") == 2);
            once.close();
            for (int i = 0; i < 20; i++) {
                client.locks().acquire(bytes("twice"), lease, TIMEOUT).cancel(true);
            }
            assertThat(client.sync().commit(Txn.when(again.held())).getSucceeded())
                    .isTrue();
            assertThat(waiting).isNotDone();
            again.close();
            assertThat(waiting.join().isHeld()).isTrue();
        }
    }

    @Test
    void lockThatIsWonWhileItsCallerCancels_isGivenUp() {
        try (Lease lease = client.sync().openLease(TTL)) {
            for (int i = 0; i < 50; i++) {
                CompletableFuture<Lock> won = client.locks().acquire(bytes("late"), lease, TIMEOUT);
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
        try (Lease lease = client.sync().openLease(TTL);
                Lock lock = client.sync().lock("ends", lease, TIMEOUT)) {
            Lease other = client.sync().openLease(TTL);
            CompletableFuture<Lock> waiting = client.locks().acquire(bytes("ends"), other, TIMEOUT);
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
                Lease lease = client.sync().openLease(Duration.ofSeconds(20));
                Lease other = there.sync().openLease(Duration.ofSeconds(20))) {
            Lock lock = client.sync().lock("cut", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = there.locks().acquire(bytes("cut"), other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("cut") == 2);
            cluster.isolate(away);
            lock.close();
            assertThat(waiting.join().isHeld()).isTrue();
        } finally {
            cluster.recover();
        }
    }

    private long places(String name) {
        return client.sync()
                .get(bytes(name + "/"), GetOptions.DEFAULT.withPrefix())
                .getCount();
    }

    @Test
    void waits_ofAClientThatMayMakeOneCallAtATime_letTheHolderGoOn() {
        try (KvClient narrow = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .limits(new CallLimits(1, 1 << 20, 10))
                        .build();
                Lease lease = narrow.sync().openLease(TTL);
                Lease other = narrow.sync().openLease(TTL)) {
            Lock lock = narrow.sync().lock("narrow", lease, TIMEOUT);
            CompletableFuture<Lock> waiting = narrow.locks().acquire(bytes("narrow"), other, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("narrow") == 2);
            narrow.sync().put("under", "lock");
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
                Lease lease = narrow.sync().openLease(TTL)) {
            Lock lock = narrow.sync().lock("full", lease, TIMEOUT);
            AtomicBoolean closed = new AtomicBoolean();
            CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
                while (!closed.get()) {
                    narrow.put(bytes("other"), bytes("1"))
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
        try (Lease lease = client.sync().openLease(Duration.ofSeconds(15));
                Lease other = client.sync().openLease(Duration.ofSeconds(15));
                Lock lock = client.sync().lock("dies", lease, TIMEOUT)) {
            CompletableFuture<Lock> waiting = client.locks().acquire(bytes("dies"), other, TIMEOUT);
            await().atMost(TIMEOUT)
                    .until(() -> client.sync()
                                    .get(bytes("dies/"), GetOptions.DEFAULT.withPrefix())
                                    .getCount()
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
        try (Lease first = client.sync().openLease(TTL);
                Lease second = client.sync().openLease(TTL);
                Observer observer = client.elections()
                        .observe(
                                bytes("who"),
                                leader -> seen.add(leader.getKv().getValue().toStringUtf8()))) {
            assertThat(client.sync().electedLeader("who")).isEmpty();
            Leadership one = client.sync().campaign("who", "one", first, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> seen.contains("one"));
            CompletableFuture<Leadership> two =
                    client.elections().campaign(bytes("who"), bytes("two"), second, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> places("who") == 2);
            one.proclaim(bytes("uno")).join();
            await().atMost(TIMEOUT).until(() -> seen.contains("uno"));
            assertThat(client.sync().electedLeader("who").orElseThrow().getValue())
                    .isEqualTo(bytes("uno"));
            assertThat(two).isNotDone();
            assertThat(one.isLeader()).isTrue();
            one.close();
            assertThat(two.join().isLeader()).isTrue();
            await().atMost(TIMEOUT).until(() -> seen.contains("two"));
            assertThat(seen).containsExactly("one", "uno", "two");
            assertThat(one.isLeader()).isFalse();
            assertThatThrownBy(() -> one.proclaim(bytes("late")).join()).hasMessageContaining("election: not leader");
            assertThat(client.sync()
                            .commit(Txn.when(one.leads()).then(Op.put(bytes("late"), bytes("1"))))
                            .getSucceeded())
                    .isFalse();
        }
    }
}
