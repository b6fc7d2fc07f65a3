package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Tag("core")
@Timeout(120)
class NumberedWritesTest extends OnThreeNodes {
    private final AtomicInteger batches = new AtomicInteger();

    /** Runs instead of the response to every second batch, which is lost. */
    private volatile Runnable whileLost = () -> {};

    private final KvClient lossy;

    NumberedWritesTest(EmbeddedCluster cluster) {
        super(cluster);
        lossy = builder().interceptors(new Lossy()).numberedWrites(true).build();
    }

    private KvClientBuilder builder() {
        return KvClient.builder().endpoints(cluster.endpoints()).timeout(Duration.ofSeconds(40));
    }

    @AfterEach
    void closeLossy() {
        lossy.close();
    }

    private final class Lossy implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (!method.getFullMethodName().endsWith("/Batch") || batches.incrementAndGet() % 2 == 0) {
                return next.newCall(method, options);
            }
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<A>(listener) {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    new Thread(() -> {
                                                whileLost.run();
                                                listener.onClose(Status.UNAVAILABLE.withDescription("lost"), trailers);
                                            })
                                            .start();
                                }
                            },
                            headers);
                }
            };
        }
    }

    private static List<CompletableFuture<Long>> count(KvClient by, String key, int times) {
        return IntStream.range(0, times)
                .mapToObj(each -> by.keys().async().add(key, 1))
                .toList();
    }

    private static void assertCounted(List<CompletableFuture<Long>> sums) {
        assertThat(sums.stream().map(CompletableFuture::join).toList())
                .isEqualTo(LongStream.rangeClosed(1, sums.size()).boxed().toList());
    }

    @Test
    void writes_moreThanMayBeInFlightAndWithLostResponses_happenOnceInOrderAndShareBatches() {
        assertCounted(count(lossy, "ordered", 5_000));
        assertThat(batches).hasValueLessThan(2_500);
    }

    @Test
    void writes_whoseMemberFreezesOrDies_continueAtAnother() {
        try (KvClient own = builder().build()) {
            own.keys().put("connected", "");
            cluster.pause(0);
            assertCounted(count(own, "frozen", 100));
            cluster.recover();
            List<CompletableFuture<Long>> sums = count(own, "killed", 5_000);
            cluster.kill(1);
            assertCounted(sums);
            assertThat(own.keys().get("frozen")).contains("100");
        }
    }

    @Test
    void write_rejectedInABatch_failsAloneAndStaysRejected() {
        client.keys().put("word", "abc");
        whileLost = () -> client.keys().put("word", "1");
        AsyncKeyspace keys = lossy.keys().async();
        CompletableFuture<Long> word = keys.add("word", 1);
        CompletableFuture<Acked> empty = keys.put("", "");
        assertThat(keys.add("next", 1).join()).isEqualTo(1);
        assertThatThrownBy(word::join)
                .hasCauseInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("word is not a number: \"abc\"");
        assertThatThrownBy(empty::join)
                .hasCauseInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("key is not provided");
    }

    @Test
    void transaction_repeated_hasItsFirstReadsUntilTheyAreCompacted() {
        client.keys().put("swap", "old");
        Txn swap = Txn.of(Op.get("swap"), Op.put("swap", "new"), Op.get("swap"));
        whileLost = () -> client.keys().put("swap", "later");
        assertThat(lossy.keys().commit(swap).reads())
                .extracting(found -> found.first().orElseThrow().value())
                .containsExactly("old", "new");
        whileLost = () -> client.maintenance()
                .compact(client.keys().put("swap", "later").revision().orElseThrow(), false)
                .join();
        assertThatThrownBy(() -> lossy.keys().commit(swap))
                .isInstanceOf(UnknownOutcome.class)
                .hasMessageContaining("was carried out");
    }

    @Test
    void recipes_withLostResponses_happenOnceWithoutMarks() {
        Keyspace keys = lossy.keys().withPrefix("recipes/");
        assertThat(keys.add("n", 2)).isEqualTo(2);
        assertThat(keys.update("n", old -> old.map(text -> text + "0"))).contains("20");
        assertThat(keys.commitOnce(Txn.when(Compare.missing("t")).then(Op.put("t", "1")))
                        .succeeded())
                .isTrue();
        keys.queue("q").add("job");
        try (Lease lease = keys.openLease(Duration.ofSeconds(60))) {
            keys.queue("q").take(lease, Duration.ofSeconds(30)).orElseThrow().done();
        }
        assertThat(client.raw()
                        .range(GetOptions.DEFAULT.withPrefix().toRequest(ByteString.copyFromUtf8("recipes/")))
                        .join()
                        .getKvsList())
                .extracting(kv -> kv.getKey().toStringUtf8())
                .containsExactly("recipes/n", "recipes/t");
    }

    @Test
    void writes_behindABatchInDoubt_keepTheirOwnDeadlines() {
        Semaphore lost = new Semaphore(0);
        Semaphore resume = new Semaphore(0);
        whileLost = () -> {
            lost.release();
            resume.acquireUninterruptibly();
        };
        CompletableFuture<Acked> first = lossy.keys().async().put("first", "");
        lost.acquireUninterruptibly();
        assertThatThrownBy(() -> lossy.keys().withTimeout(Duration.ofMillis(50)).put("hasty", ""))
                .isInstanceOf(DefiniteFailure.class);
        lossy.keys().async().put("cancelled", "").cancel(false);
        resume.release(100);
        first.join();
        lossy.keys().put("last", "");
        assertThat(client.keys().get("hasty")).isEmpty();
        assertThat(client.keys().get("cancelled")).isEmpty();
    }

    @Test
    void write_inDoubtAndThenRefused_isUnknown() {
        whileLost = () -> cluster.partition(Set.of(0), Set.of(1), Set.of(2));
        assertThatThrownBy(() -> lossy.keys().withTimeout(Duration.ofSeconds(5)).put("doubt", ""))
                .isInstanceOf(UnknownOutcome.class);
    }

    @Test
    void deletion_largerThanACommandAndBetweenOtherWrites_happensInItsTurn() {
        for (int key = 0; key < 66; key++) {
            client.keys().withTimeout(Duration.ofSeconds(40)).put("large/" + key, "x".repeat(1 << 20));
        }
        AsyncKeyspace keys = lossy.keys().async();
        keys.put("large/before", "");
        CompletableFuture<Long> deleted = keys.delete(KeyRange.prefix("large/"));
        keys.put("large/after", "").join();
        assertThat(deleted.join()).isEqualTo(67);
        assertThat(client.keys().list("large/")).extracting(KeyValue::key).containsExactly("large/after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void addAndTtl_numberedOrNot_behaveAlike(boolean numbered) throws Exception {
        try (KvClient own = builder().numberedWrites(numbered).build()) {
            Keyspace keys = own.keys().withPrefix(numbered + "/");
            keys.put("stock", "3", Duration.ofMinutes(10));
            long lease = keys.read("stock").first().orElseThrow().lease();
            assertThat(own.leases().timeToLive(lease, false).join().getGrantedTTL())
                    .isEqualTo(600);
            assertThat(keys.add("stock", -2, 0, 10)).isEqualTo(new Sum(true, 1));
            assertThat(keys.add("stock", -2, 0, 10)).isEqualTo(new Sum(false, 1));
            assertThat(keys.add("stock", Long.MAX_VALUE, 0, 10)).isEqualTo(new Sum(false, 1));
            assertThatThrownBy(() -> keys.add("stock", Long.MAX_VALUE))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("is 1, and can't take");
            assertThat(keys.read("stock").first().orElseThrow().lease()).isEqualTo(lease);

            CountDownLatch putAndDeleted = new CountDownLatch(2);
            try (Watch _ = keys.watch("short", event -> putAndDeleted.countDown())) {
                keys.put("short", "", Duration.ofMillis(1));
                putAndDeleted.await();
            }
            assertThat(keys.get("short")).isEmpty();
        }
    }

    @Test
    void add_withMarks_keepsItsOwnTimeout() {
        try (KvClient plain = builder().numberedWrites(false).build()) {
            IntStream.range(0, 3).forEach(cluster::pause);
            CompletableFuture<Long> patient = plain.keys().async().add("timeouts", 1);
            assertThatThrownBy(() ->
                            plain.keys().withTimeout(Duration.ofMillis(100)).add("timeouts", 1))
                    .isInstanceOf(DefiniteFailure.class);
            cluster.recover();
            assertThat(patient.join()).isEqualTo(1);
        }
    }

    @Test
    void putsWithTtl_startedTogether_shareLeasesThatNobodyCanRevokeOrRenew() {
        IntStream.range(0, 500)
                .mapToObj(key -> client.keys().async().put("ttl/" + key, "", Duration.ofMinutes(9)))
                .toList()
                .forEach(CompletableFuture::join);
        Set<Long> leases = new HashSet<>();
        client.keys().list("ttl/").forEach(found -> leases.add(found.lease()));
        assertThat(leases).doesNotContain(0L).hasSizeLessThan(20);

        long shared = leases.iterator().next();
        try (KvClient plain = builder().numberedWrites(false).build()) {
            assertThat(List.<CompletableFuture<?>>of(
                            client.leases().revoke(shared),
                            plain.leases().revoke(shared),
                            client.leases().keepAliveOnce(shared)))
                    .allSatisfy(call -> assertThatThrownBy(call::join)
                            .hasCauseInstanceOf(DefiniteFailure.class)
                            .hasMessageContaining("keys with a ttl share this lease"));
        }
        assertThat(client.keys().list("ttl/").count()).isEqualTo(500);
    }

    @Test
    void requestId_overTheJsonGateway_makesARetryHarmlessAtAnyMember() throws Exception {
        String id = post(0, "writes/ticket", "unused", "{}").replaceFirst("(?s).*\"ticket\":\"([^\"]+).*", "$1/")
                + UUID.randomUUID();
        String add = "{\"key\":\"anNvbg==\",\"delta\":5}";
        assertThat(post(0, "writes/add", id, add)).contains("\"value\":\"5\"");
        assertThat(post(1, "writes/add", id, add)).contains("\"value\":\"5\"");
        assertThat(post(1, "writes/batch", id, "{\"writes\":[{\"add\":" + add + "}]}"))
                .contains("\"repeated\":true");
        assertThat(post(1, "kv/put", id, "{\"key\":\"anNvbg==\"}")).contains("used for a different write");
        assertThat(post(2, "writes/add", id + "/2", add)).contains("\"value\":\"10\"");
        assertThat(post(2, "writes/add", id, add)).contains("higher sequence number");
        assertThat(post(2, "writes/add", "42", add)).contains("is neither TICKET/WRITER");
        assertThat(post(2, "kv/compaction", id, "{\"revision\":1}")).contains("leave it out");
    }

    private String post(int member, String path, String id, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.endpoint(member) + "/v3/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("lockstep-request-id", id)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
