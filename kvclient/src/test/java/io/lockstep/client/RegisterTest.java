package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RegisterTest extends WithCompetingClients {
    RegisterTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private KeyValue stored() {
        return keys.read("k").first().orElseThrow();
    }

    private void awaitValue(String value) {
        until(() -> keys.get("k").filter(value::equals).isPresent());
    }

    private Keyspace with(FailedResponses failures) {
        return keysOf(connect(builder -> builder.interceptors(failures)));
    }

    /** Counts the reads, and lets each succeed. */
    private static FailedResponses readCounter() {
        return new FailedResponses(KVGrpc.getRangeMethod(), Status.OK, 0);
    }

    /** Waits until the next check has ended, which the start of another one shows. */
    private static void awaitCheck(FailedResponses reads) {
        int before = reads.left.get();
        until(() -> reads.left.get() <= before - 2);
    }

    @Test
    void key_thatIsUntouched_isWrittenOnceAndDeletedByClose() {
        FailedResponses reads = readCounter();
        Registration registration = with(reads).register("k", "v", TTL);
        assertThat(stored().value()).isEqualTo("v");

        awaitCheck(reads);

        assertThat(stored().version()).isOne();
        assertThat(client.leases().timeToLive(stored().lease(), false).join().getGrantedTTL())
                .isEqualTo(TTL.toSeconds());
        registration.close();
        assertThat(keys.get("k")).isEmpty();
    }

    @Test
    void ttl_thatIsNotPositive_isRefused() {
        assertThatThrownBy(() -> keys.register("k", "v", Duration.ZERO)).hasMessageContaining("must be above 0");
        assertThat(keys.register("k", "secret", TTL).toString()).matches("Registration\\[.*k]");
    }

    @Test
    void key_thatIsDeletedOrChanged_isWrittenAgainUnderItsLease() {
        keys.register("k", "v", TTL);
        long lease = stored().lease();

        keys.delete("k");
        awaitValue("v");
        keys.put("k", "v");
        until(() -> stored().lease() == lease);
        keys.put("k", "changed", PutOptions.DEFAULT.lease(lease));
        awaitValue("v");

        assertThat(stored().lease()).isEqualTo(lease);
    }

    @Test
    void key_whoseLeaseIsRevoked_comesBackUnderANewLease() throws Exception {
        Registration registration = result(keys.async().register("k", "v", TTL));
        long revoked = stored().lease();

        client.leases().revoke(revoked).join();

        awaitValue("v");
        assertThat(stored().lease()).isNotIn(0L, revoked);
        registration.close();
        assertThat(keys.get("k")).isEmpty();
    }

    @Test
    void key_thatExpiresWhileItsClientIsCutOff_comesBack() {
        ClientLink link = cluster.link(prefix);
        behind(link).register("k", "v", Duration.ofSeconds(3));

        link.cut();
        awaitKeys("k", 0);
        link.heal();

        awaitValue("v");
    }

    @Test
    void key_whoseLostLeaseTheClusterKeeps_movesToANewLeaseWithoutAGap() {
        ClientLink link = cluster.link(prefix);
        KvClient owner = connect(builder -> builder.endpoints(link.endpoints().get(0)));
        owner.keys().register(prefix + "k", "v", Duration.ofSeconds(5));
        KeyValue before = stored();
        Lease probe = owner.keys().openLease(Duration.ofSeconds(8));

        link.cut();
        until(() -> client.leases().keepAliveOnce(before.lease()).join().getTTL() > 0 && !probe.isAlive());
        link.heal();
        until(() -> client.leases().keepAliveOnce(before.lease()).join().getTTL() > 0
                && stored().lease() != before.lease());

        assertThat(stored().createRevision()).isEqualTo(before.createRevision());
    }

    @Test
    void key_thatAnotherProcessRegisters_isLeftToItUntilThatOneCloses() {
        FailedResponses reads = readCounter();
        with(reads).register("k", "old", TTL);
        Registration closedEarly = rival().register("k", "older", TTL);
        Registration successor = keys.register("k", "new", TTL);
        KeyValue replaced = stored();

        closedEarly.close();
        awaitCheck(reads);

        assertThat(stored()).isEqualTo(replaced);
        successor.close();
        awaitValue("old");
    }

    @Test
    void key_ofAClosedRegistrationOrClient_staysDeleted() {
        KvClient closing = connect(builder -> builder);
        keysOf(closing).register("of-client", "v", TTL);
        keys.register("of-handle", "v", TTL).close();
        closing.close();

        FailedResponses reads = readCounter();
        with(reads).register("k", "v", TTL);
        awaitCheck(reads);

        assertThat(keys.list("of-")).isEmpty();
    }

    @Test
    void register_whoseWriteFails_throwsAndLeavesNoKey() {
        Keyspace refused = refusedOnce(KVGrpc.getPutMethod());

        assertThatThrownBy(() -> refused.register("k", "v", TTL)).hasMessage("etcdserver: permission denied");

        awaitKeys("k", 0);
    }

    /** Awaitility would take the report for its own failure, so this test waits for futures. */
    @Test
    void check_thatIsRefused_isReportedOnceAndRepeated() throws Exception {
        BlockingQueue<String> reports = new LinkedBlockingQueue<>();
        CompletableFuture<Void> back = new CompletableFuture<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> reports.add(failure.getMessage()));
        try {
            Status denied = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");
            with(new FailedResponses(KVGrpc.getRangeMethod(), denied, 2)).register("k", "v", TTL);
            long first = stored().modRevision();
            keys.watch("k", event -> {
                if (!event.deleted() && event.revision() > first) {
                    back.complete(null);
                }
            });

            keys.delete("k");

            result(back);
            assertThat(reports.poll(LONG.toSeconds(), TimeUnit.SECONDS))
                    .startsWith("the client can't keep the key \"" + prefix + "k\" registered")
                    .endsWith(", and keeps trying: etcdserver: permission denied");
            assertThat(reports).isEmpty();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }
}
