package io.lockstep.client;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.grpc.Channel;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client on three real nodes in this JVM, under faults. */
@Lockstep(nodes = 3)
@Timeout(300)
class RealClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EmbeddedCluster cluster;

    RealClusterTest(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    private static String value(Found found) {
        return found.first().map(KeyValue::value).orElse("");
    }

    private KvClient clientOf(int... nodes) {
        return KvClient.builder()
                .endpoints(IntStream.of(nodes).mapToObj(cluster::endpoint).toArray(String[]::new))
                .timeout(TIMEOUT)
                .build();
    }

    private KvClient clientOfAll() {
        return KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(TIMEOUT)
                .build();
    }

    private static int anotherThan(int node) {
        return (node + 1) % 3;
    }

    @Test
    void putGetTxn_overEachMember_seeTheSame() {
        for (int node = 0; node < 3; node++) {
            String key = "any/" + node;
            try (KvClient writer = clientOf(node);
                    KvClient reader = clientOf(anotherThan(node))) {
                writer.keys().put(key, "1");
                assertThat(value(reader.keys().read(key))).isEqualTo("1");
                Txn swap =
                        Txn.when(Compare.value(bytes(key)).equalTo(bytes("1"))).then(Op.put(bytes(key), bytes("2")));
                assertThat(reader.keys().commit(swap).succeeded()).isTrue();
                assertThat(writer.keys().commit(swap).succeeded()).isFalse();
                assertThat(value(writer.keys().read(key))).isEqualTo("2");
            }
        }
    }

    @Test
    void channels_inProcess_doTheSameWithoutTcp() {
        List<Channel> channels =
                IntStream.range(0, 3).mapToObj(cluster::channel).toList();
        try (KvClient client =
                KvClient.builder().channels(channels).timeout(TIMEOUT).build()) {
            client.keys().put("in-process", "1");
            assertThat(value(client.keys().read("in-process"))).isEqualTo("1");
        }
    }

    @Test
    void puts_whileTheLeaderIsKilled_loseNothingThatWasAcknowledged() {
        ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>();
        List<ClientException> failures = new ArrayList<>();
        try (KvClient client = clientOfAll()) {
            AtomicBoolean writing = new AtomicBoolean(true);
            CompletableFuture<Void> puts = CompletableFuture.runAsync(() -> {
                for (int i = 0; writing.get(); i++) {
                    String key = "failover/" + i;
                    try {
                        client.keys().put(key, key);
                        acknowledged.add(key);
                    } catch (ClientException e) {
                        failures.add(e);
                    }
                }
            });
            int old;
            try {
                await().atMost(TIMEOUT).until(() -> acknowledged.size() > 20);
                old = cluster.awaitLeader();
                cluster.kill(old);
                int atTheKill = acknowledged.size();
                await().atMost(TIMEOUT).until(() -> acknowledged.size() > atTheKill + 20);
            } finally {
                writing.set(false);
            }
            puts.orTimeout(90, TimeUnit.SECONDS).join();
            // Of one put at a time, only the one under way may be lost sight of; the others are tried elsewhere.
            assertThat(failures).allMatch(UnknownOutcome.class::isInstance).hasSizeLessThanOrEqualTo(2);
            cluster.restart(old);
            cluster.awaitReady(TIMEOUT);
            try (KvClient restarted = clientOf(old)) {
                for (String key : acknowledged) {
                    assertThat(value(restarted.keys().read(key))).isEqualTo(key);
                }
            }
        }
    }

    @Test
    @Tag("full")
    void isolatedMember_answersStaleAndRefusesTheRest() {
        int cut = anotherThan(cluster.awaitLeader());
        try (KvClient alone = clientOf(cut).withTimeout(Duration.ofSeconds(6));
                KvClient others = clientOf(anotherThan(cut), anotherThan(anotherThan(cut)))) {
            others.keys().put("isolated", "before");
            assertThat(value(alone.keys().read("isolated"))).isEqualTo("before");
            cluster.isolate(cut);
            others.keys().put("isolated", "after");
            assertThat(value(others.keys().read("isolated"))).isEqualTo("after");

            Found stale = alone.keys().read("isolated", Consistency.stale());
            assertThat(value(stale)).isEqualTo("before");
            assertThat(stale.served().staleness()).isPresent();
            await().atMost(TIMEOUT)
                    .until(() -> alone.keys()
                                    .read("isolated", Consistency.stale())
                                    .served()
                                    .staleness()
                                    .orElseThrow()
                                    .compareTo(Duration.ofMillis(400))
                            > 0);
            assertThatThrownBy(() -> alone.keys().read("isolated", Consistency.atMost(Duration.ofMillis(300))))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("lockstep: this member lags more than was asked for");
            // Told by the member, not by a clock of the client's.
            assertThatThrownBy(() -> alone.keys().read("isolated"))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessage("etcdserver: no leader")
                    .asString()
                    .contains("reaches no majority", "Consistency.stale()")
                    .hasLineCount(1);
            // It would hold the call for 3.5 s, half of what a server gives to one.
            try (KvClient all = clientOf(cut, anotherThan(cut)).withTimeout(Duration.ofSeconds(30))) {
                assertTimeout(Duration.ofSeconds(3), () -> all.keys().put("isolated", "after"));
            }

            cluster.heal();
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(ClientException.class)
                    .until(() -> value(alone.keys().read("isolated")).equals("after"));
        }
    }

    @Test
    @Tag("full")
    void put_rightAfterItsEndpointWasCutOff_movesOnAndIsAppliedOnce() {
        int leader = cluster.awaitLeader();
        try (KvClient own = clientOf(leader, anotherThan(leader))) {
            KvClient client = own.withTimeout(Duration.ofSeconds(20));
            client.keys().put("moved", "before");
            cluster.isolate(leader);
            client.keys().put("moved", "after");
            cluster.recover();
            assertThat(client.keys().read("moved").first().orElseThrow().version())
                    .isEqualTo(2);
        }
    }

    @Test
    @Tag("full")
    void session_overMembersThatLagDieAndComeBack_neverGoesBack() {
        int leader = cluster.awaitLeader();
        int lagging = anotherThan(leader);
        int dying = anotherThan(lagging);
        try (KvClient writers = clientOf(leader, dying);
                KvClient laggard = clientOf(lagging)) {
            Session session = writers.session();
            Session elsewhere = laggard.session();
            session.keys().put("session", "1");
            elsewhere.follow(session.token());
            assertThat(value(elsewhere.keys().read("session"))).isEqualTo("1");

            cluster.isolate(lagging);
            session.keys().put("session", "2");
            elsewhere.follow(session.token());
            CompletableFuture<Found> waits = elsewhere.keys().async().read("session");
            cluster.heal();
            assertThat(value(awaited(waits, elsewhere))).isEqualTo("2");

            cluster.kill(dying);
            session.keys().put("session", "3");
            cluster.restart(dying);
            try (KvClient back = clientOf(dying)) {
                Session after = back.session(session.token());
                assertThat(value(awaited(after.keys().async().read("session"), after)))
                        .isEqualTo("3");
            }
        }
    }

    /** A member that was cut off or just started may refuse for a moment; what it answers must be right. */
    private static Found awaited(CompletableFuture<Found> first, Session session) {
        CompletableFuture<Found> read = first;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return read.join();
            } catch (java.util.concurrent.CompletionException e) {
                if (!(e.getCause() instanceof DefiniteFailure) || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                read = session.keys().async().read("session");
            }
        }
    }
}
