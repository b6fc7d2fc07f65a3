package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes at a site that has lost one of its three members, and the site with which it shares a prefix. */
@Tag("full")
@Timeout(180)
final class UnconfirmedWriteTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private static EmbeddedCluster cluster;
    private static long deadMember;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(3);
        try (EmbeddedCluster other = EmbeddedCluster.start(1);
                KvClient a = builder().build();
                KvClient b = KvClient.builder()
                        .endpoints(other.endpoints())
                        .timeout(LONG)
                        .build()) {
            a.shares()
                    .share("shared/", b, ShareOptions.DEFAULT.withName("a").withTheirName("b"))
                    .join();
            // While everybody is there, such writes return.
            for (Ack ack : List.of(Ack.ALL, Ack.SITES)) {
                await().atMost(LONG)
                        .ignoreException(UnconfirmedWrite.class)
                        .until(() -> a.keys()
                                .put("shared/first", "", PutOptions.DEFAULT.ack(ack))
                                .missing()
                                .isEmpty());
            }
            assertThat(b.keys().get("shared/first")).isPresent();
            deadMember = a.maintenance()
                    .status(Endpoint.parse(cluster.endpoint(2)))
                    .join()
                    .getHeader()
                    .getMemberId();
            cluster.kill(2);
            a.keys().put("after the election", "");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvClientBuilder builder() {
        return KvClient.builder()
                .endpoints(cluster.endpoint(0), cluster.endpoint(1))
                .timeout(LONG);
    }

    private static UnconfirmedWrite thrownBy(ThrowingCallable write) {
        UnconfirmedWrite thrown = catchThrowableOfType(UnconfirmedWrite.class, write);
        assertThat(thrown).as("the exception of the write").isNotNull();
        return thrown;
    }

    private static void assertCommittedOnce(Keyspace keys, String key, String missing, ThrowingCallable write) {
        UnconfirmedWrite thrown = thrownBy(write);

        KeyValue stored = keys.read(key).first().orElseThrow();
        assertThat(stored.version()).isOne();
        assertThat(thrown.acked().revision()).hasValue(stored.modRevision());
        assertThat(thrown.result().succeeded()).isTrue();
        assertThat(thrown)
                .hasMessageStartingWith("the write is committed as revision " + stored.modRevision()
                        + ", but not confirmed by " + missing + ";");
    }

    @ParameterizedTest
    @CsvSource({"ALL, true", "ALL, false", "SITES, true"})
    void eachKindOfWrite_thatSomebodyLacks_isCommittedOnceAndThrows(Ack ack, boolean numbered) {
        String missing = ack == Ack.ALL ? Long.toHexString(deadMember) : "b";
        PutOptions options = PutOptions.DEFAULT.ack(ack);
        try (KvClient client = builder()
                .numberedWrites(numbered)
                .timeout(Duration.ofSeconds(5))
                .build()) {
            Keyspace keys = client.session().keys().withPrefix("shared/" + ack + numbered);

            assertCommittedOnce(keys, "put", missing, () -> keys.put("put", "", options));
            assertCommittedOnce(
                    keys,
                    "txn",
                    missing,
                    () -> keys.commit(Txn.of(Op.put("txn", "")).ack(ack)));
            assertCommittedOnce(
                    keys,
                    "once",
                    missing,
                    () -> keys.commitOnce(Txn.of(Op.put("once", "")).ack(ack)));
            assertThat(keys.async().put("async", "", options))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnconfirmedWrite.class);
        }
    }

    @Test
    void put_withATtl_throwsToo() {
        PutOptions options = PutOptions.DEFAULT.ack(Ack.ALL).ttl(Duration.ofHours(1));
        try (KvClient client = builder().build()) {
            assertThat(thrownBy(() -> client.keys().put("ttl", "", options))
                            .acked()
                            .missing())
                    .containsExactly(deadMember);
        }
    }

    @Test
    void transaction_whoseConditionDoesNotHold_saysSoAndKeepsItsReads() {
        try (KvClient client = builder().build()) {
            client.keys().put("order", "first");
            Txn again = Txn.when(Compare.missing("order"))
                    .then(Op.put("order", "second"))
                    .otherwise(Op.get("order"));

            UnconfirmedWrite thrown = thrownBy(() -> client.keys().commit(again.ack(Ack.ALL)));

            assertThat(thrown).hasMessageStartingWith("a condition did not hold");
            assertThat(thrown.result().succeeded()).isFalse();
            assertThat(thrown.result().reads().getFirst().first().map(KeyValue::value))
                    .contains("first");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void item_finishedWithAnUnconfirmedTransaction_isFinishedAndThrows(boolean numbered) {
        try (KvClient client = builder().numberedWrites(numbered).build();
                Lease lease = client.keys().openLease(Duration.ofHours(1))) {
            Keyspace keys = client.keys().withPrefix(numbered + "/");
            WorkQueue queue = keys.queue("mails");
            queue.add("welcome");
            WorkQueue.Item item = queue.take(lease, LONG).orElseThrow();

            assertCommittedOnce(
                    keys,
                    "sent",
                    Long.toHexString(deadMember),
                    () -> item.done(Txn.of(Op.put("sent", "")).ack(Ack.ALL)));

            assertThat(queue.length()).isZero();
        }
    }

    @Test
    void commitOnce_whoseResponseIsLost_throwsWithTheRevisionOfItsWrite() {
        LostResponses connection = new LostResponses();
        try (KvClient client = builder().interceptors(connection).build()) {
            Txn txn = Txn.of(Op.put("lost", "")).ack(Ack.ALL);

            assertCommittedOnce(
                    client.keys(),
                    "lost",
                    Long.toHexString(deadMember),
                    () -> client.keys().commitOnce(txn));

            assertThat(connection.lost).hasValue(1);
        }
    }

    @Test
    void commitOnce_whoseResponseIsLostAndWhoseRetryIsRefused_doesNotReturn() {
        LostResponses connection = new LostResponses();
        FailedResponses refusal = new FailedResponses(
                KVGrpc.getTxnMethod(), Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large"), 1);
        AtomicInteger txns = new AtomicInteger();
        ClientInterceptor both = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                boolean isFirst = method.getFullMethodName().endsWith("/Txn") && txns.incrementAndGet() == 1;
                return (isFirst ? connection : refusal).interceptCall(method, options, next);
            }
        };
        try (KvClient client = builder().interceptors(both).build()) {
            assertThatThrownBy(() -> client.keys()
                            .commitOnce(Txn.of(Op.put("refused", "")).ack(Ack.ALL)))
                    .isInstanceOf(UnknownOutcome.class)
                    .hasMessageContaining("confirmations");

            assertThat(client.keys().read("refused").first().orElseThrow().version())
                    .isOne();
        }
    }
}
