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
import io.lockstep.client.internal.call.EventLoop;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.SharesGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Conflicts at three real sites. Site a has three members. Each test has its own keys below the shared prefix. */
@Tag("full")
@Timeout(180)
final class ConflictsTest {
    private static final String SHARED = "shared/";
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final List<EmbeddedCluster> CLUSTERS = new ArrayList<>();
    private static final List<KvClient> CLIENTS = new ArrayList<>();

    private final String prefix = SHARED + TESTS.incrementAndGet() + "/";
    private final Keyspace a = CLIENTS.get(0).keys().withPrefix(prefix);
    private final Keyspace b = CLIENTS.get(1).keys().withPrefix(prefix);
    private final Keyspace c = CLIENTS.get(2).keys().withPrefix(prefix);
    private final List<Registration> handles = new ArrayList<>();
    private final List<Throwable> reported = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        for (int members : List.of(3, 1, 1)) {
            EmbeddedCluster cluster = EmbeddedCluster.start(members);
            CLUSTERS.add(cluster);
            CLIENTS.add(builder(cluster).build());
        }
        ShareOptions options =
                ShareOptions.DEFAULT.withRule(SharedPrefix.Rule.KEEP).withName("a");
        CLIENTS.get(0)
                .shares()
                .share(SHARED, CLIENTS.get(1), options.withTheirName("b"))
                .join();
        CLIENTS.get(0)
                .shares()
                .share(SHARED, CLIENTS.get(2), options.withTheirName("c"))
                .join();
    }

    private static KvClientBuilder builder(EmbeddedCluster cluster) {
        return KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(Duration.ofSeconds(30));
    }

    @AfterEach
    void closeHandles() {
        handles.forEach(Registration::close);
    }

    @AfterAll
    static void stop() {
        CLIENTS.forEach(KvClient::close);
        CLUSTERS.forEach(EmbeddedCluster::close);
    }

    @Test
    void add_belowTheSharedPrefix_isRefused_withAndWithoutNumberedWrites() {
        try (KvClient plain = builder(CLUSTERS.get(1)).numberedWrites(false).build()) {
            for (KvClient client : List.of(CLIENTS.get(1), plain)) {
                assertThatThrownBy(() -> client.keys().add(prefix + "sold", 1))
                        .isInstanceOf(DefiniteFailure.class)
                        .hasMessageContainingAll("below a shared prefix", "a key of its own");
                client.keys().add("sold", 1);
            }
        }

        assertThat(b.get("sold")).isEmpty();
        assertThat(CLIENTS.get(1).keys().get("sold")).contains("2");
    }

    @Test
    void resolveAll_ofSeveralPages_keepsTheVersionsOfOneSite_orTheVisibleOnes() {
        whileCut(() -> {
            for (int key = 0; key < 70; key++) {
                a.put("k" + key, "a");
                b.put("k" + key, "b");
            }
            b.put("other", "b");
            c.put("other", "c");
        });
        await().until(() -> a.conflicts("").size() == 71);
        String visible = a.get("other").orElseThrow();

        assertThat(a.resolveAll("", "a")).isEqualTo(70);
        assertThat(a.resolveAll("")).isOne();

        awaitEverywhere("k69", "a");
        awaitEverywhere("other", visible);
    }

    @Test
    void conflict_ofAPutAndADeletion_isTheSameAtEachSite() {
        a.put("ada", "milk");
        awaitEverywhere("ada", "milk");
        whileCut(() -> {
            a.put("ada", "tea");
            b.delete("ada");
        });

        Conflict conflict = awaitConflict("ada", 2);

        assertThat(conflict.key()).isEqualTo("ada");
        assertThat(conflict.values()).containsExactly("tea");
        assertThat(conflict.versions())
                .extracting(version -> version.site() + (version.deleted() ? " deletes" : " puts"))
                .containsExactlyInAnyOrder("a puts", "b deletes");
        assertThat(conflict.versions().get(0).time())
                .isAfterOrEqualTo(conflict.versions().get(1).time())
                .isBetween(Instant.now().minusSeconds(3_600), Instant.now().plusSeconds(3_600));
        assertThat(c.async().conflicts("").join()).containsExactly(conflict);
        assertThat(CLIENTS.get(1).keys().conflicts(prefix))
                .extracting(Conflict::key)
                .containsExactly(prefix + "ada");
        assertThat(a.conflict("ad")).isEmpty();
        assertThat(a.withPrefix("b").conflicts("")).isEmpty();
    }

    @Test
    void conflicts_ofSeveralPages_areAllListedInOrder() {
        List<String> keys =
                IntStream.range(1_000, 2_100).mapToObj(Integer::toString).toList();
        whileCut(() -> {
            for (int from = 0; from < keys.size(); from += 100) {
                List<String> some = keys.subList(from, from + 100);
                a.commit(Txn.of(some.stream().map(key -> Op.put(key, "a")).toArray(Op[]::new)));
                b.commit(Txn.of(some.stream().map(key -> Op.put(key, "b")).toArray(Op[]::new)));
            }
        });

        await().untilAsserted(() ->
                assertThat(b.conflicts("")).extracting(Conflict::key).isEqualTo(keys));

        handles.add(b.mergeConflicts("", ConflictsTest::union));
        await().until(() -> b.conflicts("").isEmpty());
        assertThat(b.list("").keyValues())
                .hasSameSizeAs(keys)
                .allMatch(each -> each.value().equals("a b"));
        awaitEverywhere("2099", "a b");
    }

    @Test
    void resolve_afterAnotherWrite_changesNothingUntilTheConflictIsReadAgain() {
        Conflict old = conflictAtAAndB("ada");
        a.put("ada", "newer");

        assertThat(a.resolve(old, "too late")).isFalse();
        assertThat(a.get("ada")).contains("newer");

        Conflict current = a.conflict("ada").orElseThrow();
        assertThat(a.async().resolve(current, "both").join()).isTrue();
        assertThat(a.resolve(current, "again")).isFalse();
        awaitEverywhere("ada", "both");
    }

    @Test
    void resolveByDeleting_atOneSite_deletesTheKeyAtAll() {
        assertThat(c.resolveByDeleting(conflictAtAAndB("ada"))).isTrue();

        await().until(() -> a.get("ada").isEmpty() && b.get("ada").isEmpty());
        assertThat(a.conflicts("")).isEmpty();
    }

    @Test
    void watch_throughAThrowingListenerAndALostMember_seesOpenAndNewConflicts() {
        conflictAtAAndB("open");
        Set<String> seen = ConcurrentHashMap.newKeySet();
        AtomicBoolean onEventLoop = new AtomicBoolean();
        EmbeddedCluster cluster = CLUSTERS.get(0);
        try (KvClient client = builder(cluster).build()) {
            handles.add(client.keys().withPrefix(prefix).watchConflicts("", conflict -> {
                onEventLoop.compareAndSet(false, EventLoop.isCurrentThread());
                seen.add(conflict.key());
                throw mistake();
            }));
            await().until(() -> seen.contains("open") && !reported.isEmpty());

            int asked = client.endpoints()
                    .indexOf(client.caller().balancer().current().endpoint());
            cluster.stop(asked);
            try {
                // The cut and the heal need no response from site a, which may be electing a leader.
                whileCut(CLIENTS.subList(1, 3), () -> {
                    b.put("new", "b");
                    c.put("new", "c");
                });
                await().until(() -> seen.contains("new"));
            } finally {
                cluster.restart(asked);
                cluster.awaitReady(Duration.ofSeconds(90));
            }
        }

        assertThat(seen).containsExactlyInAnyOrder("open", "new");
        assertThat(onEventLoop).isFalse();
        assertThat(reported).allMatch(failure -> "a mistake".equals(failure.getMessage()));
    }

    @Test
    void watch_closedByItsListener_deliversNothingMore() {
        conflictAtAAndB("first");
        conflictAtAAndB("second");
        List<String> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Registration> handle = new CompletableFuture<>();

        try (KvClient client = builder(CLUSTERS.get(1)).build()) {
            handle.complete(client.keys().watchConflicts(prefix, conflict -> {
                handle.join().close();
                seen.add(conflict.key());
            }));
            await().until(() -> !seen.isEmpty());
        }

        assertThat(seen).hasSize(1);
    }

    @Test
    void merge_atTwoSitesAtOnce_endsWithOneValueAndNoConflict() {
        conflictAtAAndB("ada");

        whileCut(() -> {
            handles.add(a.mergeConflicts("", conflict -> Optional.of(String.join("+", conflict.values()))));
            handles.add(b.async().mergeConflicts("", conflict -> Optional.of(String.join("+", conflict.values()))));
            await().until(() -> a.conflict("ada").isEmpty() && b.conflict("ada").isEmpty());
        });

        awaitRest();
        assertThat(c.get("ada").orElseThrow()).isIn("a+b", "b+a");
        awaitEverywhere("ada", c.get("ada").orElseThrow());
    }

    @Test
    void merge_atThreeSitesWhoseResultsAlwaysDiffer_comesToRest() {
        whileCut(() -> {
            a.put("ada", "a");
            b.put("ada", "b");
            c.put("ada", "c");
        });
        awaitConflict("ada", 3);
        AtomicInteger merges = new AtomicInteger();

        whileCut(() -> {
            for (Keyspace site : List.of(a, b, c)) {
                handles.add(site.mergeConflicts(
                        "", conflict -> union(conflict).map(words -> words + " " + merges.incrementAndGet())));
                await().until(() -> site.conflict("ada").isEmpty());
            }
        });

        awaitRest();
        String merged = a.get("ada").orElseThrow();
        assertThat(merged.split(" ")).contains("a", "b", "c", "1", "2", "3");
        awaitEverywhere("ada", merged);
    }

    @Test
    void merge_whoseFunctionThrowsForOneKey_reportsOnceRetriesAndMergesTheOthers() {
        conflictAtAAndB("bad");
        conflictAtAAndB("good");
        AtomicInteger failures = new AtomicInteger();
        AtomicBoolean mended = new AtomicBoolean();
        Codec<Integer> number = Codec.ofText(String::valueOf, Integer::valueOf);

        handles.add(b.mergeConflicts("", number, conflict -> {
            if (conflict.key().equals("bad") && !mended.get()) {
                failures.incrementAndGet();
                throw mistake();
            }
            return conflict.key().equals("bad")
                    ? Optional.empty()
                    : Optional.of(conflict.versions().size());
        }));

        awaitEverywhere("good", "2");
        await().until(() -> failures.get() >= 3);
        assertThat(reported).hasSize(1);
        assertThat(reported.get(0)).hasMessageContaining(prefix + "bad").hasRootCauseMessage("a mistake");
        mended.set(true);
        await().until(() -> b.get("bad").isEmpty() && b.conflict("bad").isEmpty());
    }

    @Test
    void merge_afterUnknownOutcomes_isRepeatedUntilItHasHappened() {
        conflictAtAAndB("ada");
        LostResolutions lost = new LostResolutions();

        try (KvClient client = builder(CLUSTERS.get(1)).interceptors(lost).build()) {
            handles.add(client.keys().mergeConflicts(prefix, ConflictsTest::union));
            awaitEverywhere("ada", "a b");
        }

        assertThat(lost.sent).hasValueGreaterThanOrEqualTo(2);
    }

    /** Loses the response to each resolution. The first resolution also has no effect, since it misses its key. */
    private static final class LostResolutions implements ClientInterceptor {
        final AtomicInteger sent = new AtomicInteger();

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            if (!method.equals(SharesGrpc.getResolveMethod())) {
                return call;
            }
            return new SimpleForwardingClientCall<>(call) {
                @Override
                @SuppressWarnings("unchecked")
                public void sendMessage(Q request) {
                    var forAnotherKey = ((ResolveRequest) request)
                            .toBuilder()
                                    .setKey(ByteString.copyFromUtf8(SHARED + "astray"))
                                    .build();
                    super.sendMessage(sent.incrementAndGet() == 1 ? (Q) forAnotherKey : request);
                }

                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    super.onClose(Status.UNAVAILABLE.withDescription("lost"), trailers);
                                }
                            },
                            headers);
                }
            };
        }
    }

    /** Returns an exception for a listener to throw, and makes the listener's thread record what it reports. */
    private RuntimeException mistake() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> reported.add(failure));
        return new IllegalArgumentException("a mistake");
    }

    private static Optional<String> union(Conflict conflict) {
        Set<String> words = new TreeSet<>();
        conflict.values().forEach(value -> words.addAll(List.of(value.split(" "))));
        return Optional.of(String.join(" ", words));
    }

    private static void whileCut(Runnable writes) {
        whileCut(CLIENTS, writes);
    }

    private static void whileCut(List<KvClient> sites, Runnable writes) {
        sites.forEach(site -> site.shares().cut(SHARED).join());
        try {
            writes.run();
        } finally {
            sites.forEach(site -> site.shares().heal(SHARED).join());
        }
    }

    private Conflict conflictAtAAndB(String key) {
        whileCut(() -> {
            a.put(key, "a");
            b.put(key, "b");
        });
        return awaitConflict(key, 2);
    }

    /** Waits until all sites have the same conflict, with this many versions. */
    private Conflict awaitConflict(String key, int versions) {
        return await().until(
                        () -> a.conflict(key),
                        found -> found.isPresent()
                                && found.get().versions().size() == versions
                                && found.equals(b.conflict(key))
                                && found.equals(c.conflict(key)))
                .orElseThrow();
    }

    /** Waits until the key has this value and no conflict at all sites. */
    private void awaitEverywhere(String key, String value) {
        for (Keyspace site : List.of(a, b, c)) {
            await().until(() -> site.get(key).equals(Optional.of(value))
                    && site.conflict(key).isEmpty());
        }
    }

    /** Waits until no site has a conflict, and each has merged all that the others had after that. */
    private void awaitRest() {
        await().until(() -> {
            List<SharedPrefix> before = statuses();
            boolean noConflicts = List.of(a, b, c).stream()
                    .allMatch(site -> site.conflicts("").isEmpty());
            List<SharedPrefix> after = statuses();
            return noConflicts && before.stream().allMatch(site -> hasMerged(site, after));
        });
    }

    private static boolean hasMerged(SharedPrefix site, List<SharedPrefix> all) {
        return all.stream()
                .allMatch(other -> site.peer(other.site())
                        .map(peer -> peer.merged().includes(other.progress()))
                        .orElse(true));
    }

    private static List<SharedPrefix> statuses() {
        return CLIENTS.stream()
                .map(site -> site.shares().status().join().get(0))
                .toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }
}
