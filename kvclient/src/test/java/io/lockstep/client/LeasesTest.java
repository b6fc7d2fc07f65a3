package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases that the client keeps alive, on three real nodes. */
@Tag("full")
class LeasesTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofSeconds(2);

    LeasesTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private void attach(String key, Lease lease) {
        client.keys().put(ByteString.copyFromUtf8(key), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease.id()));
    }

    private boolean isThere(String key) {
        return client.keys().read(key).keyValues().size() == 1;
    }

    private static void pass(Duration time) {
        long begun = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> System.nanoTime() - begun > time.toNanos());
    }

    @Test
    void openLease_outlivesItsTtlUntilItIsClosed() {
        Lease lease = client.keys().openLease(TTL);
        attach("open", lease);
        pass(TTL.multipliedBy(2));
        assertThat(lease.isAlive()).isTrue();
        assertThat(lease.lost()).isNotDone();
        assertThat(isThere("open")).isTrue();
        lease.close();
        assertThat(lease.isAlive()).isFalse();
        assertThat(isThere("open")).isFalse();
        assertThat(client.leases().timeToLive(lease.id(), false).join().getTTL())
                .isEqualTo(-1);
    }

    @Test
    void openLease_survivesTheLossOfTheNodeThatItIsKeptAliveAt() {
        try (Lease lease = client.keys().openLease(Duration.ofSeconds(6))) {
            attach("survives", lease);
            int old = cluster.awaitLeader();
            cluster.kill(old);
            pass(Duration.ofSeconds(8));
            assertThat(lease.isAlive()).isTrue();
            assertThat(isThere("survives")).isTrue();
            cluster.restart(old);
        }
    }

    @Test
    void leaseThatIsRevokedElsewhere_isLost() {
        try (Lease lease = client.keys().openLease(TTL)) {
            client.leases().revoke(lease.id()).join();
            await().atMost(TIMEOUT).until(() -> lease.lost().isDone());
            assertThat(lease.isAlive()).isFalse();
        }
    }

    @Test
    void leaseThatNobodyAnswersFor_isNoLongerAliveAfterItsTtl() {
        long begun = System.nanoTime();
        Lease lease = client.keys().openLease(TTL);
        cluster.partition(Set.of(0), Set.of(1), Set.of(2));
        await().atMost(TIMEOUT).until(() -> lease.lost().isDone());
        assertThat(lease.isAlive()).isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(1));
        cluster.heal();
        cluster.awaitReady(TIMEOUT);
        lease.close();
    }

    @Test
    void leaseThatIsLeft_endsByItself() {
        Lease lease = client.keys().openLease(TTL);
        attach("left", lease);
        lease.leave();
        await().atMost(TIMEOUT).until(() -> !isThere("left"));
    }

    @Test
    void manyLeases_shareOneStream() {
        List<Lease> leases = new ArrayList<>();
        Duration ttl = TTL.multipliedBy(3); // so many renewals take a while on a busy machine
        for (int i = 0; i < 200; i++) {
            leases.add(client.keys().openLease(ttl));
        }
        pass(ttl.plusSeconds(1));
        assertThat(leases).allMatch(Lease::isAlive);
        assertThat(client.leases().list().join().getLeasesCount()).isGreaterThanOrEqualTo(200);
        leases.forEach(Lease::close);
    }

    @Test
    void closedClient_keepsNothingAlive() {
        Lease lease;
        try (KvClient another = KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .build()) {
            lease = another.keys().openLease(TTL);
        }
        assertThat(lease.isAlive()).isFalse();
        assertThat(lease.lost()).isDone();
        await().atMost(TIMEOUT)
                .until(() ->
                        client.leases().timeToLive(lease.id(), false).join().getTTL() == -1);
    }

    @Test
    void wrongLeases_areDefiniteFailures() {
        assertThatThrownBy(() -> client.leases().revoke(4711).join())
                .cause()
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("etcdserver: requested lease not found");
        assertThatThrownBy(() -> client.leases().grant(9_000_000_001L, 0).join())
                .cause()
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("etcdserver: too large lease TTL");
        assertThat(client.leases().keepAliveOnce(4711).join().getTTL()).isZero();
        assertThat(TimeUnit.SECONDS.toMillis(client.leases().grant(1, -9).join().getTTL()))
                .isPositive();
        client.leases().revoke(-9).join();
    }
}
