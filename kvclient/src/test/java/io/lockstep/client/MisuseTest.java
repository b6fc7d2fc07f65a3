package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that look like a success, but are probably a mistake. */
@Tag("full")
final class MisuseTest extends WithCompetingClients {
    private final Logger logger = Logger.getLogger("io.lockstep.client");
    private final List<LogRecord> logged = new CopyOnWriteArrayList<>();

    MisuseTest(EmbeddedCluster cluster) {
        super(cluster);
        logger.setLevel(Level.ALL);
        logger.setFilter(logged::add);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.setFilter(null);
    }

    private List<String> messages() {
        return logged.stream().map(LogRecord::getMessage).toList();
    }

    @Test
    void mutex_whoseThreadHasEnded_staysHeldAndIsReported() {
        new Thread(() -> keys.mutex("m").lock(), "forgetful").start();

        until(() -> !logged.isEmpty());

        assertThat(messages().get(0))
                .startsWith("the thread \"forgetful\" has ended without unlocking the mutex \"m\"");
        assertThat(rival().mutex("m").tryLock()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void item_thatIsAccepted_canBecomeADeadLetterAndReturn(boolean numbered) {
        WorkQueue queue =
                keysOf(connect(builder -> builder.numberedWrites(numbered))).queue("a-queue-with-a-long-name");
        int bytes = (3 << 19) - 400;
        while (!accepts(queue, bytes)) {
            bytes -= 200;
        }
        assertThat(bytes).isBetween((3 << 19) - 4000, (3 << 19) - 600);

        try (QueueWorker worker = queue.worker(WorkerOptions.DEFAULT.attempts(1), item -> {
            throw new IllegalStateException("\u20ac".repeat(2000));
        })) {
            worker.start();
            until(() -> queue.deadLetters().length() == 1);
        }

        assertThat(queue.retryDeadLetters()).isEqualTo(1);
        assertThat(queue.items(1).first().orElseThrow().valueBytes().size()).isEqualTo(bytes);
    }

    @Test
    void manyFailedComparisons_thatReadALargeValue_areAllAnswered() {
        keys.put("document", "x".repeat(140_000));
        Txn createOrRead = Txn.when(Compare.missing("document"))
                .then(Op.put("document", ""))
                .otherwise(Op.get("document"));

        List<CompletableFuture<TxnResult>> results = Stream.generate(
                        () -> keys.async().commit(createOrRead))
                .limit(500)
                .toList();

        assertThat(results).noneMatch(result -> result.join().succeeded());
    }

    private static boolean accepts(WorkQueue queue, int bytes) {
        try {
            queue.add(ByteString.copyFrom(new byte[bytes]));
            return true;
        } catch (DefiniteFailure refused) {
            assertThat(refused).hasMessageContaining("too large");
            return false;
        }
    }

    @Test
    void openLease_withAFractionOfASecond_isRoundedUp() {
        assertThat(keys.openLease(TTL.plusMillis(1)).ttl()).isEqualTo(TTL.plusSeconds(1));
    }

    @Test
    void client_closedWhileAnotherThreadRevokesALease_stillRevokesIt() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        KvClient own = connect(builder -> builder.interceptors(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void halfClose() {
                        if (!method.equals(LeaseGrpc.getLeaseRevokeMethod()) || !stalled.complete(null)) {
                            super.halfClose();
                        }
                    }
                };
            }
        }));
        Lease lease = keysOf(own).openLease(TTL);
        CompletableFuture<Void> closing = CompletableFuture.runAsync(lease::close);
        assertThat(stalled).succeedsWithin(LONG);

        own.close();

        assertThat(closing).succeedsWithin(LONG);
        assertThat(client.leases().timeToLive(lease.id(), false).join().getTTL())
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void add_withATtl_givesItToANewKeyOnly(boolean numbered) {
        Keyspace its = keysOf(connect(builder -> builder.numberedWrites(numbered)));
        its.put("old", "1");

        assertThat(its.add("old", 1, TTL)).isEqualTo(2);
        assertThat(its.add("refused", 5, 0, 1, TTL).added()).isFalse();
        assertThatThrownBy(() -> its.add("new", 1, Duration.ofMillis(2_500))).hasMessageContaining("whole seconds");
        assertThat(its.add("new", 1, 0, 2, TTL).value()).isEqualTo(1);
        long lease = its.read("new").first().orElseThrow().lease();
        assertThat(its.add("new", 1, TTL.plusHours(1))).isEqualTo(2);

        assertThat(its.list("").keyValues()).extracting(KeyValue::lease).containsExactly(lease, 0L);
        assertThat(client.leases().timeToLive(lease, false).join().getGrantedTTL())
                .isEqualTo(TTL.toSeconds());
    }
}
