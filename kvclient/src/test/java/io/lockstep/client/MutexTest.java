package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.KVGrpc;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("core")
final class MutexTest extends WithCompetingClients {
    MutexTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void lock_ofThreadsInTwoClients_losesNoIncrement() throws Exception {
        keys.put("n", "0");
        Keyspace other = rival();
        List<Future<?>> adders = new ArrayList<>();
        for (Keyspace each : List.of(keys, keys, other, other)) {
            adders.add(inAnotherThread(() -> addTenTimes(each)));
        }
        for (Future<?> adder : adders) {
            result(adder);
        }

        assertThat(keys.get("n")).contains("40");
        awaitKeys("m/", 0);
    }

    private static Void addTenTimes(Keyspace keys) {
        Mutex mutex = keys.mutex("m");
        for (int i = 0; i < 10; i++) {
            mutex.lock();
            try {
                int next = Integer.parseInt(keys.get("n").orElseThrow()) + 1;
                keys.commit(Txn.when(mutex.held()).then(Op.put("n", "" + next)));
            } finally {
                mutex.unlock();
            }
        }
        return null;
    }

    @Test
    void lock_throughAnotherObjectOfTheSameName_isReentered() throws Exception {
        Mutex outer = keys.mutex("m");
        Mutex inner = client.keys().mutex(prefix + "m");
        Mutex others = rival().mutex("m");

        assertThat(outer.tryLock()).isTrue();
        assertThat(inner.tryLock()).isTrue();
        Compare held = inner.held();
        long token = inner.revision();
        outer.unlock();

        assertThat(outer.isHeld()).isTrue();
        assertThat(others.tryLock()).isFalse();
        assertThat(result(inAnotherThread(() -> outer.isHeld() || outer.tryLock())))
                .isFalse();
        inner.unlock();
        assertThat(outer.isHeld()).isFalse();
        assertThat(others.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
        assertThat(others.revision()).isGreaterThan(token);
        assertThat(keys.commit(Txn.when(held)).succeeded()).isFalse();
    }

    @Test
    void tryLock_thatTimesOut_leavesNoKey() throws InterruptedException {
        rival().mutex("m").lock();

        assertThat(keys.mutex("m").tryLock(Duration.ofMillis(50))).isFalse();

        assertThat(keys.list("m/")).hasSize(1);
    }

    @Test
    void unlock_byAThreadThatHasNotLocked_throws() throws Exception {
        Mutex mutex = keys.mutex("m");
        assertThatThrownBy(mutex::held).isExactlyInstanceOf(IllegalMonitorStateException.class);
        mutex.lock();

        assertThat(result(inAnotherThread(() -> catchThrowable(mutex::unlock))))
                .isExactlyInstanceOf(IllegalMonitorStateException.class)
                .hasMessage("this thread has not locked the mutex \"m\"");
        assertThat(mutex.isHeld()).isTrue();
    }

    @Test
    void tryLock_whileTheClusterIsDown_throws() {
        Mutex mutex = unanswered().keys().mutex("m");

        assertThatThrownBy(mutex::tryLock).isExactlyInstanceOf(DefiniteFailure.class);
    }

    @Test
    void lock_whileTheClusterIsDown_waitsUntilItIsBack() throws Exception {
        ClientLink link = cluster.link(prefix);
        link.cut();
        AtomicInteger failedCalls = new AtomicInteger();
        Mutex mutex = keysOf(
                        connect(builder -> builder.endpoints(link.endpoints().get(0))
                                .timeout(Duration.ofSeconds(1))
                                .listener(report -> failedCalls.incrementAndGet())))
                .mutex("m");
        Future<Boolean> locked = inAnotherThread(() -> {
            mutex.lock();
            return mutex.isHeld();
        });
        until(() -> failedCalls.get() >= 1);

        // The first thread does not hold the lock, so it is not busy.
        assertThatThrownBy(mutex::tryLock).isExactlyInstanceOf(DefiniteFailure.class);
        assertThat(locked).isNotDone();
        link.heal();

        assertThat(result(locked)).isTrue();
    }

    @Test
    void interrupt_endsOnlyTheInterruptibleWait() throws Exception {
        Mutex others = rival().mutex("m");
        assertThat(others.tryLock()).isTrue();
        Mutex mutex = keys.mutex("m");
        Future<?> interruptible = inAnotherThread(() -> catchThrowable(mutex::lockInterruptibly));
        awaitKeys("m/", 2);
        interruptible.cancel(true);
        awaitKeys("m/", 1);

        Future<Boolean> stubborn = inAnotherThread(() -> {
            Thread.currentThread().interrupt();
            mutex.lock();
            return mutex.isHeld() && Thread.interrupted();
        });
        awaitKeys("m/", 2);
        others.unlock();

        assertThat(result(stubborn)).isTrue();
    }

    @Test
    void holder_whoseKeyIsDeleted_isFencedAndLearnsOfIt() throws InterruptedException {
        Mutex mutex = keys.mutex("m");
        mutex.lock();
        keys.delete(KeyRange.prefix("m/"));

        assertThat(keys.commit(Txn.when(mutex.held())).succeeded()).isFalse();
        awaitLoss(mutex);
        assertThatThrownBy(mutex::lock).isInstanceOf(LockLost.class);
        Compare afterTheLoss = mutex.held();
        assertThatThrownBy(mutex::unlock)
                .isInstanceOf(LockLost.class)
                .hasMessageContaining("\"m\" was lost")
                .hasMessageContaining("its key was deleted");
        assertThat(mutex.tryLock(LONG)).isTrue();
        assertThat(keys.commit(Txn.when(afterTheLoss)).succeeded()).isFalse();
    }

    private static void awaitLoss(Mutex mutex) {
        await().atMost(LONG).pollInSameThread().until(() -> !mutex.isHeld());
    }

    @Test
    void lock_afterTheManagedLeaseWasRevoked_usesAnother() {
        Mutex mutex = keys.mutex("m");
        mutex.lock();
        long revoked = keys.list("m/").first().orElseThrow().lease();
        client.leases().revoke(revoked).join();
        awaitLoss(mutex);
        assertThatThrownBy(mutex::unlock).isInstanceOf(LockLost.class);

        assertThat(mutex.tryLock()).isTrue();

        assertThat(keys.list("m/").first().orElseThrow().lease()).isNotEqualTo(revoked);
    }

    @Test
    void lock_thatTheClusterRefuses_throwsAndLeavesNothingLocked() {
        Mutex mutex = refusedOnce(KVGrpc.getTxnMethod()).mutex("m");

        assertThatThrownBy(mutex::lock).isInstanceOf(DefiniteFailure.class).hasMessageContaining("permission denied");

        assertThatThrownBy(mutex::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
        awaitKeys("m/", 0);
    }

    @Test
    void lock_whoseClientIsClosed_throws() throws Exception {
        keys.mutex("m").lock();
        KvClient closed = connect(builder -> builder);
        Future<Throwable> waiting =
                inAnotherThread(() -> catchThrowable(keysOf(closed).mutex("m")::lock));
        awaitKeys("m/", 2);

        closed.close();

        assertThat(result(waiting)).isInstanceOf(ClientException.class).hasMessageContaining("closed");
    }
}
