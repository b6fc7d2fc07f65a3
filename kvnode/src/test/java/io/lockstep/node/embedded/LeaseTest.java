package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases on three real nodes. */
class LeaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(3);
    }

    @AfterEach
    void recover() {
        cluster.recover();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    private static LeaseGrpc.LeaseBlockingStub leases(int node) {
        return LeaseGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private static LeaseGrantResponse grant(int node, long ttlSeconds) {
        return leases(node)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
    }

    private static void attach(int node, String key, long lease) {
        Calls.kv(cluster.channel(node)).put(putRequest(key, "", lease));
    }

    private static LeaseTimeToLiveResponse timeToLive(int node, long lease) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
        return Elections.repeatAfterOne(cluster, () -> leases(node).leaseTimeToLive(request));
    }

    private static boolean isThere(int node, String key) {
        RangeRequest request = Calls.range(key).build();
        return Elections.repeatAfterOne(
                cluster, () -> Calls.kv(cluster.channel(node)).range(request).getKvsCount() == 1);
    }

    /** Seconds that the lease lives from now; 0: it is not there. */
    private static long keepAlive(int node, long lease) {
        return KeepAliveStream.open(cluster.channel(node)).once(lease).getTTL();
    }

    @Test
    @Tag("full")
    void keepAlive_letsALeaseOutliveItsTtl() {
        LeaseGrantResponse granted = grant(0, 1);
        attach(0, "alive", granted.getID());
        long ttl = granted.getTTL();
        long begun = System.nanoTime();
        try (KeepAliveStream stream = KeepAliveStream.open(cluster.channel(1))) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).until(() -> {
                assertThat(stream.once(granted.getID()).getTTL()).isEqualTo(ttl);
                return System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(3 * ttl);
            });
        }
        assertThat(isThere(2, "alive")).isTrue();
        await().atMost(TIMEOUT).until(() -> !isThere(2, "alive"));
    }

    @Test
    @Tag("full")
    void keepAlive_ofALeaseThatIsNotThere_isAnsweredWithNoTime() {
        try (KeepAliveStream stream = KeepAliveStream.open(cluster.channel(0))) {
            assertThat(stream.once(4711).getTTL()).isZero();
            long lease = grant(0, 60).getID();
            assertThat(stream.once(lease).getTTL()).isEqualTo(60);
            assertThat(stream.once(lease).getHeader().getRevision()).isPositive();
        }
    }

    /** etcd #20616: a success after the revoke. Here a keep-alive is a command, and its response is the result in the log. */
    @Test
    @Tag("full")
    void keepAlive_afterARevokeThatWasAcknowledged_neverSucceeds() {
        for (int round = 0; round < 20; round++) {
            long lease = grant(round % 3, 60).getID();
            try (KeepAliveStream stream = KeepAliveStream.open(cluster.channel((round + 1) % 3))) {
                assertThat(stream.once(lease).getTTL()).isEqualTo(60);
                leases(round % 3)
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build());
                assertThat(stream.once(lease).getTTL()).isZero();
            }
        }
    }

    @Test
    @Tag("full")
    void keepAlivesOfManyLeases_onOneStream_areAllAnswered() {
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            ids.add(grant(0, 3_600).getID());
        }
        try (KeepAliveStream stream = KeepAliveStream.open(cluster.channel(2))) {
            ids.forEach(stream::send);
            List<Long> answered = new ArrayList<>();
            ids.forEach(id -> answered.add(stream.next().getID()));
            assertThat(answered).containsExactlyElementsOf(ids);
        }
    }

    /** etcd #15247, #17465: a leader that is stuck while others renew must end nothing when it wakes up. */
    @Test
    @Tag("full")
    void leaderThatWasStuck_endsNoLeaseThatOthersKeptAlive() {
        LeaseGrantResponse granted = grant(0, 2);
        attach(0, "stuck", granted.getID());
        int old = cluster.awaitLeader();
        int another = (old + 1) % 3;
        assertThat(keepAlive(old, granted.getID())).isPositive();
        cluster.pause(old);
        long begun = System.nanoTime();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> cluster.leader().orElse(old) != old);
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(() -> {
            assertThat(keepAlive(another, granted.getID())).isEqualTo(2);
            return System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(4);
        });
        cluster.resume(old);
        long woken = System.nanoTime();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(() -> {
            assertThat(keepAlive(another, granted.getID())).isEqualTo(2);
            return System.nanoTime() - woken > TimeUnit.SECONDS.toNanos(3);
        });
        assertThat(isThere(another, "stuck")).isTrue();
        // Its expiry takes a revision, which must not happen during another test.
        await().atMost(TIMEOUT).until(() -> !isThere(another, "stuck"));
    }

    /** Other servers of etcd's API fail with Unknown or Internal while there is no leader, so that clients do not retry. */
    @Test
    @Tag("full")
    void keepAlive_whileNobodyLeads_isToldUnavailable() {
        long lease = grant(0, 60).getID();
        int leader = cluster.awaitLeader();
        int left = (leader + 1) % 3;
        cluster.isolate(left);
        try (KeepAliveStream stream = KeepAliveStream.open(cluster.channel(left))) {
            stream.send(lease);
            assertThat(stream.failure().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
        cluster.heal();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(keepAlive(left, lease)).isEqualTo(60));
    }

    @Test
    @Tag("full")
    void leases_withoutAMajority_areListedOnlyForEtcdsGoClient() {
        long lease = grant(0, 60).getID();
        int left = (cluster.awaitLeader() + 1) % 3;
        LeaseLeasesRequest list = LeaseLeasesRequest.getDefaultInstance();
        leases(left).leaseLeases(list);
        Metadata ofGoClient = new Metadata();
        ofGoClient.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.7");
        cluster.isolate(left);
        try {
            assertThatThrownBy(() -> leases(left).leaseLeases(list)).hasMessageContaining("UNAVAILABLE");
            assertThat(leases(left)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(ofGoClient))
                            .leaseLeases(list)
                            .getLeasesList())
                    .extracting(LeaseStatus::getID)
                    .contains(lease);
        } finally {
            cluster.heal();
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(keepAlive(left, lease)).isEqualTo(60));
    }

    @Test
    void lease_thatNobodyKeepsAlive_endsWithItsKeysOnEveryMember() {
        assertThat(grant(0, 1).getTTL()).isBetween(1L, 2L);
        long begun = System.nanoTime();
        LeaseGrantResponse granted = grant(0, 10); // outlasts the next three calls, also on a busy machine
        assertThat(granted.getID()).isPositive();
        attach(1, "ends", granted.getID());
        assertThat(timeToLive(2, granted.getID()).getKeysList()).containsExactly(ByteString.copyFromUtf8("ends"));
        assertThat(timeToLive(1, granted.getID()).getGrantedTTL()).isEqualTo(granted.getTTL());
        await().atMost(TIMEOUT).until(() -> !isThere(2, "ends"));
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isGreaterThan(Duration.ofSeconds(granted.getTTL()).minusMillis(500));
        LeaseTimeToLiveResponse gone = timeToLive(0, granted.getID());
        assertThat(gone.getTTL()).isEqualTo(-1);
        assertThat(gone.getGrantedTTL()).isZero();
        assertThat(gone.getID()).isEqualTo(granted.getID());
    }

    @Test
    void revoke_ofALeaseWithKeys_deletesThemInOneRevision() {
        long lease = grant(0, 60).getID();
        attach(0, "r/b", lease);
        attach(0, "r/a", lease);
        long before = Calls.put(cluster.channel(0), "other", "1");
        long after = leases(1)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build())
                .getHeader()
                .getRevision();
        assertThat(after).isEqualTo(before + 1);
        assertThat(isThere(0, "r/a") || isThere(0, "r/b")).isFalse();
        assertThatThrownBy(() -> leases(2)
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build()))
                .hasMessage("NOT_FOUND: etcdserver: requested lease not found");
    }

    @Test
    @Tag("full")
    void leases_areListedInTheOrderOfTheirEnds() {
        List<Long> ids = new ArrayList<>();
        for (long ttl : List.of(300, 100, 200)) {
            ids.add(grant(0, ttl).getID());
        }
        assertThat(leases(1).leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .filter(ids::contains))
                .containsExactly(ids.get(1), ids.get(2), ids.get(0));
    }

    @Test
    @Tag("full")
    void remainingTime_survivesTheLossOfTheLeader() {
        long lease = grant(0, 12).getID();
        attach(0, "survives", lease);
        long begun = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> timeToLive(0, lease).getTTL() <= 9);
        int old = cluster.awaitLeader();
        long killed = System.nanoTime();
        cluster.kill(old);
        int another = (old + 1) % 3;
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> cluster.leader().orElse(old) != old);
        Duration outage = Duration.ofNanos(System.nanoTime() - killed);
        long lived = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
        assertThat(timeToLive(another, lease).getTTL()).isBetween(10 - lived, 9L);
        await().atMost(TIMEOUT).until(() -> !isThere(another, "survives"));
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isBetween(Duration.ofMillis(11_500), outage.plusSeconds(17));
    }

    @Test
    @Tag("full")
    void lease_whileTheMajorityIsAway_doesNotAge() throws InterruptedException {
        int leader = cluster.awaitLeader();
        long begun = System.nanoTime();
        long lease = grant(leader, 3_600).getID();
        cluster.partition(Set.of(0), Set.of(1), Set.of(2));
        await().atMost(TIMEOUT).until(() -> cluster.leader().isEmpty());
        Thread.sleep(5_000);
        cluster.recover();
        long age = 3_600 - timeToLive(cluster.awaitLeader(), lease).getTTL();
        assertThat(age).isLessThanOrEqualTo(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun) - 2);
    }

    @Test
    @Tag("full")
    void follower_afterARestart_learnsTheAgeFromTheLeader() {
        long lease = grant(0, 600).getID();
        int leader = cluster.awaitLeader();
        int follower = (leader + 1) % 3;
        cluster.kill(follower);
        await().atMost(TIMEOUT).until(() -> timeToLive(leader, lease).getTTL() <= 596);
        cluster.recover();
        await().atMost(TIMEOUT)
                .until(() -> timeToLive(follower, lease).getTTL()
                        <= timeToLive(leader, lease).getTTL() + 1);
    }
}
