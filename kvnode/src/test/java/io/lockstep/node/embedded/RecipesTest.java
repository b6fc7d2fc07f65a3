package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.election.CampaignRequest;
import io.lockstep.api.election.CampaignResponse;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.ProclaimRequest;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.lock.LockResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What queues for locks and elections do beyond what a real etcd can be compared in; on three nodes. */
@Tag("full")
class RecipesTest {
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

    private static long grant() {
        return LeaseGrpc.newBlockingStub(cluster.channel(0))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
    }

    private static void revoke(long lease) {
        LeaseGrpc.newBlockingStub(cluster.channel(0))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private static ListenableFuture<LockResponse> lock(int node, String name, long lease) {
        return LockGrpc.newFutureStub(cluster.channel(node))
                .lock(LockRequest.newBuilder()
                        .setName(bytes(name))
                        .setLease(lease)
                        .build());
    }

    private static ListenableFuture<CampaignResponse> campaign(int node, String name, long lease) {
        return ElectionGrpc.newFutureStub(cluster.channel(node))
                .campaign(CampaignRequest.newBuilder()
                        .setName(bytes(name))
                        .setLease(lease)
                        .build());
    }

    private static <T> T done(ListenableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }

    private static long keysBelow(String name) {
        return Calls.kv(cluster.channel(0))
                .range(RangeRequest.newBuilder()
                        .setKey(bytes(name + "/"))
                        .setRangeEnd(bytes(name + "0"))
                        .build())
                .getCount();
    }

    @Test
    @SuppressWarnings("CheckReturnValue")
    void waiterWhoseTokenHasEnded_leavesNoKey() {
        try (EmbeddedCluster secured = EmbeddedCluster.start(1)) {
            var auth = AuthGrpc.newBlockingStub(secured.channel(0));
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName("root")
                    .setPassword("old")
                    .build());
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser("root")
                    .setRole("root")
                    .build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            Channel old = asRoot(secured, "old");
            LeaseGrpc.newBlockingStub(old)
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build());
            KVGrpc.newBlockingStub(old).put(putRequest("l/holder"));
            var waiting = LockGrpc.newFutureStub(old)
                    .lock(LockRequest.newBuilder()
                            .setName(bytes("l"))
                            .setLease(1)
                            .build());
            RangeRequest key = getRequest("l/1");
            await().atMost(TIMEOUT)
                    .until(() -> KVGrpc.newBlockingStub(old).range(key).getCount() == 1);

            AuthGrpc.newBlockingStub(old)
                    .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                            .setName("root")
                            .setPassword("new")
                            .build());
            waiting.cancel(true);

            var kv = KVGrpc.newBlockingStub(asRoot(secured, "new"));
            await().atMost(TIMEOUT).until(() -> kv.range(key).getCount() == 0);
        }
    }

    private static Channel asRoot(EmbeddedCluster secured, String password) {
        String token = AuthGrpc.newBlockingStub(secured.channel(0))
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName("root")
                        .setPassword(password)
                        .build())
                .getToken();
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(secured.channel(0), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    @Test
    void candidateWhoseLeaseEnds_isNotToldThatItLeads() throws Exception {
        long first = grant();
        long second = grant();
        done(campaign(0, "ends", first));
        ListenableFuture<CampaignResponse> waiting = campaign(1, "ends", second);
        await().atMost(TIMEOUT).until(() -> keysBelow("ends") == 2);
        revoke(second);
        revoke(first);
        assertThatThrownBy(() -> done(waiting)).hasMessageContaining("UNKNOWN: mutex: session is expired");
    }

    @Test
    void waitersOnEveryNode_haveTheirTurnsInOrder() throws Exception {
        List<Long> leases = new ArrayList<>();
        List<ListenableFuture<LockResponse>> waiting = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            leases.add(grant());
            waiting.add(lock(i % 3, "turns", leases.get(i)));
            int queued = i + 1;
            await().atMost(TIMEOUT).until(() -> keysBelow("turns") == queued);
        }
        for (int i = 0; i < 9; i++) {
            done(waiting.get(i));
            assertThat(waiting.subList(i + 1, 9)).noneMatch(ListenableFuture::isDone);
            revoke(leases.get(i));
        }
    }

    @Test
    void caller_thatIsGone_leavesTheQueue() throws Exception {
        long first = grant();
        long second = grant();
        done(lock(0, "leaves", first));
        ListenableFuture<LockResponse> waiting = lock(1, "leaves", second);
        await().atMost(TIMEOUT).until(() -> keysBelow("leaves") == 2);
        waiting.cancel(true);
        await().atMost(TIMEOUT).until(() -> keysBelow("leaves") == 1);
    }

    @Test
    void caller_thatLeavesWhileItsMemberIsPartitioned_leavesTheQueueAfterwards() throws Exception {
        int follower = (cluster.awaitLeader() + 1) % 3;
        long lease = LeaseGrpc.newBlockingStub(cluster.channel(0))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build())
                .getID();
        done(lock(0, "retried", grant()));
        ListenableFuture<LockResponse> waiting = lock(follower, "retried", lease);
        RangeRequest place = getRequest("retried/" + Long.toHexString(lease));
        await().atMost(TIMEOUT)
                .until(() -> Calls.kv(cluster.channel(follower)).range(place).getCount() == 1);

        cluster.isolate(follower);
        // The first failure shows that the member has no leader, and the second that the deletion has failed too.
        assertThatThrownBy(() -> Calls.kv(cluster.channel(follower)).range(place))
                .isInstanceOf(StatusRuntimeException.class);
        waiting.cancel(true);
        assertThatThrownBy(() -> done(lock(follower, "probe", lease))).hasMessageContaining("no leader");
        cluster.recover();

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> Calls.kv(cluster.channel(follower)).range(place).getCount() == 0);
    }

    @Test
    void caller_thatHasAskedAgainElsewhere_keepsItsPlaceWhenItsFirstCallEnds() throws Exception {
        long first = grant();
        long second = grant();
        long third = grant();
        done(lock(0, "again", first));
        ListenableFuture<LockResponse> abandoned = lock(1, "again", second);
        await().atMost(TIMEOUT).until(() -> keysBelow("again") == 2);
        ListenableFuture<LockResponse> behind = lock(0, "again", third);
        await().atMost(TIMEOUT).until(() -> keysBelow("again") == 3);
        long before = revision();
        ListenableFuture<LockResponse> repeated = lock(2, "again", second);
        await().atMost(TIMEOUT).until(() -> revision() > before);
        abandoned.cancel(true);
        await().atMost(TIMEOUT).during(Duration.ofMillis(500)).until(() -> keysBelow("again") == 3);
        revoke(first);
        assertThat(done(repeated)).isNotNull();
        assertThat(behind).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "campaign"})
    void caller_thatHasAskedAgainAndGivesUp_leavesTheQueue(String kind) throws Exception {
        String name = "gives-up-" + kind;
        long lease = grant();
        done(lock(0, name, grant()));
        List<ListenableFuture<?>> attempts = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            long before = revision();
            attempts.add(kind.equals("lock") ? lock(node, name, lease) : campaign(node, name, lease));
            await().atMost(TIMEOUT).until(() -> revision() > before);
        }

        attempts.forEach(attempt -> attempt.cancel(true));

        // The lease lasts longer.
        await().atMost(Duration.ofSeconds(30)).until(() -> keysBelow(name) == 1);
    }

    @Test
    void call_thatIsGone_leavesTheLockToWhoHeldItUnderTheSameLease() throws Exception {
        long lease = grant();
        done(lock(0, "held", lease));
        long before = revision();
        for (int i = 0; i < 50; i++) {
            ListenableFuture<LockResponse> late = lock(1, "held", lease);
            TimeUnit.MILLISECONDS.sleep(i % 10); // at every stage
            late.cancel(true);
        }
        await().atMost(TIMEOUT).until(() -> revision() > before);
        await().atMost(TIMEOUT).during(Duration.ofMillis(300)).until(() -> keysBelow("held") == 1);
    }

    private static long revision() {
        return Calls.kv(cluster.channel(0)).range(getRequest("any")).getHeader().getRevision();
    }

    @Test
    void proclaim_withoutItsLease_endsWithItAllTheSame() throws Exception {
        long lease = grant();
        CampaignResponse won = done(campaign(0, "proclaims", lease));
        done(ElectionGrpc.newFutureStub(cluster.channel(0))
                .proclaim(ProclaimRequest.newBuilder()
                        .setLeader(won.getLeader().toBuilder().clearLease())
                        .setValue(bytes("v"))
                        .build()));
        revoke(lease);
        assertThat(keysBelow("proclaims")).isZero();
    }

    @Test
    void wait_outlastsTheTimeLimitOfOtherCalls() throws Exception {
        long first = grant();
        long second = grant();
        LockResponse held = done(lock(0, "long", first));
        ListenableFuture<LockResponse> waiting = lock(1, "long", second);
        long begun = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(9));
        assertThat(waiting).isNotDone();
        revoke(first);
        assertThat(done(waiting).getKey()).isNotEqualTo(held.getKey());
    }

    @Test
    void lock_onANodeWithoutALeader_isUnavailable() {
        long lease = grant();
        int left = (cluster.awaitLeader() + 1) % 3;
        cluster.isolate(left);
        assertThatThrownBy(() -> done(lock(left, "cut", lease)))
                .satisfies(failure ->
                        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    }
}
