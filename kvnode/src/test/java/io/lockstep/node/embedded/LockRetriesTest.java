package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.mvcc.KeyValue;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Eight clients call Lock with short time limits, and retry at any member with the same lease. No lease expires. */
@Tag("full")
class LockRetriesTest {
    private static final int CLIENTS = 8;
    private static final int KILLS = 4;
    private static final int TURNS_BETWEEN_KILLS = 40;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final EmbeddedCluster cluster = EmbeddedCluster.start(3);
    private final List<ManagedChannel> members = cluster.endpoints().stream()
            .map(URI::create)
            .map(member -> NettyChannelBuilder.forAddress(member.getHost(), member.getPort())
                    .usePlaintext()
                    .build())
            .toList();
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);

    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger retriedTurns = new AtomicInteger();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws InterruptedException {
        clients.shutdownNow();
        assertThat(clients.awaitTermination(TIMEOUT.toSeconds(), SECONDS)).isTrue();
        members.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    @Test
    void lock_underLeaderKills_neverHasTwoHolders() throws Exception {
        List<Future<?>> running = onEachClient(() -> {
            while (!isOver.get()) {
                takeTurn();
            }
        });

        for (int kill = 0; kill < KILLS; kill++) {
            awaitTurns();
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            awaitTurns();
            cluster.restart(leader);
            members.get(leader).resetConnectBackoff();
        }
        isOver.set(true);

        awaitAll(running);
        assertThat(violations).isEmpty();
        assertThat(retriedTurns).as("turns that needed a retry").hasPositiveValue();
    }

    @Test
    void waiters_thatGiveUpBehindAHolder_leaveTheQueueAndKeepTheirLeases() throws Exception {
        long holder = grant();
        assertThat(tryLock(holder, TIMEOUT.toMillis())).isTrue();

        awaitAll(onEachClient(() -> {
            for (int round = 0; round < 10; round++) {
                long lease = grant();
                for (int attempt = 0; attempt < 3; attempt++) {
                    assertThat(tryLockBriefly(lease)).isFalse();
                }
            }
        }));

        RangeRequest queue =
                getRequest("job/").toBuilder().setRangeEnd(bytes("job0")).build();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(read(queue)).map(KeyValue::getLease).containsExactly(holder));
        revoke(holder);
        assertThat(tryLock(grant(), TIMEOUT.toMillis())).isTrue();
    }

    /** Each turn has its own lease, so that a late release can't end a later turn. */
    private void takeTurn() {
        long lease = grant();
        int attempts = 1;
        while (!tryLockBriefly(lease)) {
            attempts++;
        }
        if (holders.incrementAndGet() > 1) {
            violations.add("lease " + lease + " is a second holder");
        }
        // A holder's retry may be late too, and must not release the lock when it gives up.
        tryLock(lease, ThreadLocalRandom.current().nextLong(1, 5));
        if (read(getRequest("job/" + Long.toHexString(lease))).isEmpty()) {
            violations.add("lease " + lease + " has lost its key while it held the lock");
        }
        holders.decrementAndGet();
        revoke(lease);
        turns.incrementAndGet();
        retriedTurns.addAndGet(attempts > 1 ? 1 : 0);
    }

    private boolean tryLockBriefly(long lease) {
        return tryLock(lease, ThreadLocalRandom.current().nextLong(5, 100));
    }

    private boolean tryLock(long lease, long limitMillis) {
        try {
            LockGrpc.newBlockingStub(anyMember())
                    .withDeadlineAfter(limitMillis, MILLISECONDS)
                    .lock(LockRequest.newBuilder()
                            .setName(bytes("job"))
                            .setLease(lease)
                            .build());
            return true;
        } catch (StatusRuntimeException failed) {
            pause();
            return false;
        }
    }

    private long grant() {
        return repeat(member -> LeaseGrpc.newBlockingStub(member)
                .withDeadlineAfter(5, SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build())
                .getID());
    }

    private void revoke(long lease) {
        try {
            var _ = repeat(member -> LeaseGrpc.newBlockingStub(member)
                    .withDeadlineAfter(5, SECONDS)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()));
        } catch (StatusRuntimeException revokedByAnEarlierAttempt) {
            assertThat(revokedByAnEarlierAttempt).hasMessageContaining("lease not found");
        }
    }

    private List<KeyValue> read(RangeRequest range) {
        return repeat(member -> KVGrpc.newBlockingStub(member)
                .withDeadlineAfter(5, SECONDS)
                .range(range)
                .getKvsList());
    }

    private <R> R repeat(Function<ManagedChannel, R> call) {
        while (true) {
            try {
                return call.apply(anyMember());
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() == Status.Code.NOT_FOUND) {
                    throw failed;
                }
                pause();
            }
        }
    }

    private ManagedChannel anyMember() {
        return members.get(ThreadLocalRandom.current().nextInt(members.size()));
    }

    /** A dead member fails a call at once. */
    private static void pause() {
        try {
            MILLISECONDS.sleep(2);
        } catch (InterruptedException closing) {
            throw new IllegalStateException(closing);
        }
    }

    private List<Future<?>> onEachClient(Runnable work) {
        return IntStream.range(0, CLIENTS)
                .<Future<?>>mapToObj(_ -> clients.submit(work))
                .toList();
    }

    private static void awaitAll(List<Future<?>> running) throws Exception {
        for (Future<?> client : running) {
            client.get(TIMEOUT.toSeconds(), SECONDS);
        }
    }

    private void awaitTurns() {
        int wanted = turns.get() + TURNS_BETWEEN_KILLS;
        await().atMost(TIMEOUT).until(() -> turns.get() >= wanted);
    }
}
