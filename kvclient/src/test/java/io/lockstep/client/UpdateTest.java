package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code update} and {@code commitOnce}, also over a connection that loses responses and delivers requests again later. */
@Lockstep(nodes = 1)
@Timeout(180)
final class UpdateTest {
    private static final Codec<Integer> NUMBER = Codec.ofText(String::valueOf, Integer::valueOf);

    private final String[] endpoints;
    private final LostResponses connection = new LostResponses();
    private final KvClient client;
    private final KvClient lossy;
    private final Keyspace keys;

    UpdateTest(EmbeddedCluster cluster) {
        endpoints = cluster.endpoints().toArray(String[]::new);
        client = builder().build();
        lossy = builder().interceptors(connection).build();
        keys = client.keys();
    }

    private KvClientBuilder builder() {
        return KvClient.builder().endpoints(endpoints).timeout(Duration.ofSeconds(60));
    }

    @AfterEach
    void closeClients() {
        client.close();
        lossy.close();
    }

    private static Optional<Integer> increment(Optional<Integer> before) {
        return Optional.of(before.orElse(0) + 1);
    }

    private KeyValue stored(String key) {
        return keys.read(key).first().orElseThrow();
    }

    @Test
    void update_ofAMissingKey_createsChangesAndDeletesIt() {
        Keyspace team = keys.withPrefix("team/");
        assertThat(team.update("k", before -> before)).isEmpty();
        assertThat(team.update("k", before -> Optional.of(before.orElse("none") + "!")))
                .contains("none!");
        assertThat(team.async()
                        .update("k", before -> before.map(String::toUpperCase))
                        .join())
                .contains("NONE!");
        assertThat(keys.get("team/k")).contains("NONE!");
        assertThat(team.update("k", before -> Optional.empty())).isEmpty();
        assertThat(keys.get("team/k")).isEmpty();
    }

    @Test
    void update_thatChangesNothingOrThrows_writesNothing() {
        keys.put("same", "1");
        RuntimeException soldOut = new IllegalStateException("sold out");
        assertThat(keys.update("same", NUMBER, before -> Optional.of(1))).contains(1);
        assertThatThrownBy(() -> keys.update("same", before -> {
                    throw soldOut;
                }))
                .isSameAs(soldOut);
        assertThat(stored("same").version()).isEqualTo(1);
    }

    @Test
    void update_ofAKeyWithALease_keepsTheLease() {
        try (Lease lease = keys.openLease(Duration.ofMinutes(5))) {
            keys.put("leased", "1", PutOptions.DEFAULT.lease(lease));
            assertThat(keys.update("leased", NUMBER, UpdateTest::increment)).contains(2);
            assertThat(stored("leased").lease()).isEqualTo(lease.id());
        }
    }

    @Test
    void function_afterConflicts_runsAgainWithTheNewerValue_onTheCallersThread() {
        List<String> seen = new ArrayList<>();
        Thread caller = Thread.currentThread();
        Optional<String> now = lossy.keys().update("conflict", before -> {
            assertThat(Thread.currentThread()).isSameAs(caller);
            seen.add(before.orElse("none"));
            if (seen.size() <= 3) {
                keys.put("conflict", "other " + seen.size());
            }
            return Optional.of("mine");
        });
        connection.repeatAll(client);
        assertThat(seen).containsExactly("none", "other 1", "other 2", "other 3");
        assertThat(now).contains("mine");
        assertThat(stored("conflict").version()).isEqualTo(4);
    }

    @Test
    void function_afterACancellation_isNotCalled() throws InterruptedException {
        BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
        AtomicInteger calls = new AtomicInteger();
        try (KvClient stepped = builder().callbackExecutor(callbacks::add).build()) {
            CompletableFuture<Optional<String>> update = stepped.keys()
                    .async()
                    .update("cancelled", before -> Optional.of("call " + calls.incrementAndGet()));
            Runnable function = callbacks.take();
            update.cancel(false);
            function.run();
        }
        assertThat(calls).hasValue(0);
        assertThat(keys.get("cancelled")).isEmpty();
    }

    @Test
    void updates_of16ThreadsOnOneKey_allHappenOnce() throws Exception {
        List<Integer> results = new CopyOnWriteArrayList<>();
        Callable<Void> five = () -> {
            for (int i = 0; i < 5; i++) {
                results.add(keys.update("hot", NUMBER, UpdateTest::increment).orElseThrow());
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try {
            for (Future<Void> thread : threads.invokeAll(Collections.nCopies(16, five))) {
                thread.get();
            }
        } finally {
            threads.shutdown();
        }
        assertThat(results)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 80).boxed().toList());
        assertThat(keys.get("hot")).contains("80");
    }

    @Test
    void updates_whoseResponsesAreLost_happenOnce() {
        for (int i = 1; i <= 3; i++) {
            assertThat(lossy.keys().update("lost", NUMBER, UpdateTest::increment))
                    .contains(i);
        }
        keys.delete("lost"); // the condition of the first update holds again
        connection.repeatAll(client);
        assertThat(connection.lost).hasValueGreaterThanOrEqualTo(3);
        assertThat(keys.get("lost")).isEmpty();
    }

    @Test
    void commitOnce_withOrWithoutItsResponse_hasTheSameResult() {
        for (KvClient each : List.of(client, lossy)) {
            String prefix = each.equals(lossy) ? "lossy/" : "sound/";
            Keyspace part = each.keys().withPrefix(prefix);
            keys.put(prefix + "from", "coin");
            Txn move = Txn.when(Compare.exists("from"))
                    .then(Op.get("from"), Op.delete("from"), Op.put("to", "coin"), Op.get("from"), Op.get("to"))
                    .otherwise(Op.put("late", "yes"), Op.get("to"));

            TxnResult moved = part.commitOnce(move);
            assertThat(moved.succeeded()).isTrue();
            assertThat(moved.acked().revision()).hasValue(stored(prefix + "to").modRevision());
            assertThat(reads(moved)).containsExactly("from=coin", "nothing", "to=coin");

            TxnResult late = part.async().commitOnce(move).join();
            assertThat(late.succeeded()).isFalse();
            assertThat(reads(late)).containsExactly("to=coin");

            connection.repeatAll(client);
            assertThat(stored(prefix + "late").version()).isEqualTo(1);
            assertThat(reads(part.commitOnce(Txn.of(Op.get("late"))))).containsExactly("late=yes");
        }
        assertThat(connection.lost).hasValueGreaterThanOrEqualTo(2);
    }

    @Test
    void commitOnce_whoseRejectionIsLost_failsDefinitely() {
        Txn unknownLease = Txn.of(Op.put("rejected", "1", PutOptions.DEFAULT.lease(12345)));
        assertThatThrownBy(() -> lossy.keys().commitOnce(unknownLease))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("lease not found");
        assertThat(connection.lost).hasPositiveValue();
    }

    private static List<String> reads(TxnResult result) {
        return result.reads().stream()
                .map(found -> found.first()
                        .map(each -> each.key() + "=" + each.value())
                        .orElse("nothing"))
                .toList();
    }

    @Test
    void commitOnce_withAReadThatCannotBeRepeated_isRefused() {
        Op put = Op.put("refused", "1");
        assertThatThrownBy(() -> keys.commitOnce(Txn.of(put, Op.get("a"), Op.delete("b"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("between two writes");
        assertThatThrownBy(() -> keys.commitOnce(Txn.of(put).otherwise(Op.txn(Txn.of(Op.get("a"))))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("in a nested transaction");
        assertThat(keys.get("refused")).isEmpty();
    }
}
