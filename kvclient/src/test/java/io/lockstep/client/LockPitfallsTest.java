package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks, elections and barriers under a lease of the caller's own, where users have been surprised. */
@Tag("full")
final class LockPitfallsTest extends WithCompetingClients {
    private static final Duration HUGE = Duration.ofSeconds(Long.MAX_VALUE);

    private final Lease lease = keys.openLease(TTL);

    LockPitfallsTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void blockingCall_whenALeaseIsLost_works() throws Exception {
        Lease lost = keys.openLease(Duration.ofSeconds(2));
        CompletableFuture<Lease> another = new CompletableFuture<>();
        lost.lost().thenRun(() -> another.complete(keys.openLease(TTL)));

        client.leases().revoke(lost.id());

        assertThat(result(another).isAlive()).isTrue();
    }

    @Test
    void blockingCall_inTheListenerOfARawElection_works() throws Exception {
        keys.put("k", "v");
        keys.campaign("e", "me", lease, LONG);
        CompletableFuture<Optional<String>> read = new CompletableFuture<>();

        client.elections().observe(ByteString.copyFromUtf8(prefix + "e"), leader -> read.complete(keys.get("k")));

        assertThat(result(read)).contains("v");
    }

    @Test
    void lock_ofAnotherThreadWithTheSameLease_waitsUntilAllAreClosed() throws Exception {
        Lock once = keys.lock("l", lease, LONG);
        Lock twice = keys.lock("l", lease, Duration.ZERO);
        Future<Lock> other = inAnotherThread(() -> keys.lock("l", lease, LONG));
        awaitKeys("l/", 2);

        once.close();
        assertThat(keys.commit(Txn.when(twice.held())).succeeded()).isTrue();
        assertThat(other).isNotDone();
        twice.close();

        assertThat(result(other).isHeld()).isTrue();
        assertThat(keys.commit(Txn.when(twice.held())).succeeded()).isFalse();
        assertThatThrownBy(() -> keys.lock("l", lease, Duration.ZERO)).isInstanceOf(Busy.class);
    }

    @Test
    void callsWithFutures_ofOneThreadAndLease_excludeEachOther() throws Exception {
        AsyncKeyspace async = keys.async();
        result(async.lock("l", lease, LONG));
        result(async.campaign("e", "first", lease, LONG));

        assertThatThrownBy(() -> result(async.lock("l", lease, Duration.ZERO))).hasCauseInstanceOf(Busy.class);
        assertThatThrownBy(() -> result(async.campaign("e", "second", lease, Duration.ZERO)))
                .hasCauseInstanceOf(Busy.class);
        assertThat(keys.leader("e").map(KeyValue::value)).contains("first");
    }

    @Test
    void timeouts_atBothExtremes_getWhatIsFree() {
        Keyspace patient = keys.withTimeout(HUGE);
        Lease lasting = patient.openLease(HUGE);
        for (Duration timeout : List.of(Duration.ZERO, Duration.ofNanos(1), HUGE.negated(), HUGE)) {
            String name = timeout.toString();
            Barrier barrier = patient.barrier(name + "-barrier", 1);

            assertThat(List.of(
                            patient.lock(name + "-lock", lasting, timeout),
                            patient.readLock(name + "-read", lasting, timeout),
                            patient.writeLock(name + "-write", lasting, timeout),
                            patient.permit(name + "-permit", 1, lasting, timeout)))
                    .allMatch(Lock::isHeld);
            assertThat(patient.campaign(name + "-election", "me", lasting, timeout)
                            .isLeader())
                    .isTrue();
            barrier.enterAsync(lasting, timeout).join().leaveAsync(timeout).join();
        }
        assertThat(patient.read("none", Consistency.atMost(HUGE))).isEmpty();
    }

    @Test
    void backoff_thatIsHuge_stillEndsTheCallWithItsFailure() {
        ClientLink link = cluster.link(prefix);
        link.cut();
        KvClient slow = connect(builder -> builder.endpoints(link.endpoints().get(0))
                .timeout(Duration.ofMillis(200))
                .retries(new RetryPolicy(5, 5, HUGE, HUGE)));

        assertThatThrownBy(() -> result(slow.keys().async().get("k"))).hasCauseInstanceOf(DefiniteFailure.class);
    }

    @Test
    void lock_thatIsBusy_namesTheHolderAndNotAWaiter() {
        Lock holder = keys.lock("l", lease, LONG);
        Lease other = keys.openLease(TTL);
        IntStream.range(0, 3).forEach(waiter -> keys.async().lock("l", other, TTL));
        awaitKeys("l/", 4);

        assertThatThrownBy(() -> keys.lock("l", other, Duration.ofMillis(20)))
                .isInstanceOf(Busy.class)
                .hasMessage("waited behind other callers for 20 ms; the holder has the key \"" + prefix
                        + holder.key().toStringUtf8() + "\" and the lease " + Long.toHexString(lease.id()));
    }

    @Test
    void lock_whileTheClusterIsDown_isNotBusy() {
        keys.lock("l", keys.openLease(TTL), LONG);
        Keyspace down = keysOf(unanswered());

        assertThatThrownBy(() -> down.lock("l", lease, Duration.ZERO))
                .isExactlyInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("the cluster did not answer");
    }

    @Test
    void holders_whoseKeysAreDeleted_noticeIt() throws Exception {
        Leadership leader = keys.campaign("gone/e", "me", lease, LONG);
        Lock kept = keys.lock("kept", lease, LONG);
        List<Lock> locks = IntStream.range(0, 40)
                .mapToObj(i -> keys.lock("gone/" + i, lease, LONG))
                .toList();

        keys.delete(KeyRange.prefix("gone/"));

        result(leader.lost());
        assertThat(leader.isLeader()).isFalse();
        for (Lock lock : locks) {
            result(lock.lost());
        }
        assertThat(locks).noneMatch(Lock::isHeld);
        assertThat(kept.isHeld()).isTrue();
    }

    @Test
    void data_belowTheName_neitherBlocksNorHidesTheHolder() {
        putData(
                "stock/",
                "stock/a",
                "stock/b",
                "stock/c",
                "stock/d",
                "stock/e",
                "stock/f",
                "stock/-",
                "stock/salt-",
                "stock/permit/",
                "stock/party/");
        Lease other = keys.openLease(TTL);

        keys.barrier("stock", 1).enterAsync(lease, LONG).join().leave(LONG);
        keys.writeLock("stock", lease, LONG).close();
        keys.permit("stock", 1, lease, LONG).close();
        keys.lock("stock", lease, LONG);
        putData("stock/newer-", "stock/permit/newer-");

        assertThatThrownBy(() -> keys.lock("stock", other, Duration.ZERO)).isInstanceOf(Busy.class);
        assertThatThrownBy(() -> keys.permit("stock", 1, other, Duration.ZERO)).isInstanceOf(Busy.class);
    }

    private void putData(String... prefixes) {
        for (String each : prefixes) {
            keys.commit(Txn.of(
                    IntStream.range(0, 70).mapToObj(i -> Op.put(each + i, "5")).toArray(Op[]::new)));
        }
    }

    @Test
    void close_ofTheClient_revokesItsLeasesButNotThoseThatWereLeft() {
        KvClient closed = connect(builder -> builder);
        Keyspace its = keysOf(closed);
        Lease left = its.openLease(TTL);
        its.put("left", "", PutOptions.DEFAULT.lease(left.id()));
        left.leave();
        Lock lock = its.lock("held/lock", its.openLease(TTL), LONG);
        its.mutex("held/mutex").lock();

        closed.close();

        assertThat(lock.isHeld()).isFalse();
        awaitKeys("held/", 0);
        assertThat(keys.get("left")).isPresent();
    }

    private static FailedResponses lostGrants(int count) {
        return new FailedResponses(LeaseGrpc.getLeaseGrantMethod(), Status.UNAVAILABLE.withDescription("lost"), count);
    }

    @Test
    void openLease_whoseResponseIsLost_isRepeated() {
        FailedResponses first = lostGrants(1);

        assertThat(connect(builder -> builder.interceptors(first))
                        .keys()
                        .openLease(TTL)
                        .isAlive())
                .isTrue();
        assertThat(first.left).hasNegativeValue();
    }

    @Test
    void openLease_thatIsNeverAnswered_failsDefinitely() {
        Keyspace unlucky = connect(builder -> builder.interceptors(lostGrants(Integer.MAX_VALUE)))
                .keys();
        unlucky.get("connects");

        assertThatThrownBy(() -> unlucky.withTimeout(Duration.ofMillis(700)).openLease(TTL))
                .isInstanceOf(DefiniteFailure.class);
    }
}
