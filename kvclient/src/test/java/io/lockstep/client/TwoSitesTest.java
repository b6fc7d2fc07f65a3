package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Promoted;
import io.lockstep.client.Sites.Switched;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One client that has the endpoints of two real sites: b follows a, and takes over. */
@Tag("full")
@Timeout(180)
final class TwoSitesTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("n/");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private EmbeddedCluster a;
    private EmbeddedCluster b;
    private KvClient toA;
    private KvClient toB;
    private KvClient both;

    @BeforeEach
    void start() {
        a = EmbeddedCluster.start(1);
        b = EmbeddedCluster.start(1);
        toA = client(a.endpoints());
        toB = client(b.endpoints());
        both = client(
                Stream.concat(a.endpoints().stream(), b.endpoints().stream()).toList());
        toB.sites().follow(toA.endpoints(), false).join();
    }

    @AfterEach
    void close() {
        Stream.of(both, toA, toB).forEach(KvClient::close);
        a.close();
        b.close();
    }

    private static KvClient client(List<String> endpoints) {
        return KvClient.builder()
                .endpoints(endpoints.toArray(String[]::new))
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    private static ConditionFactory awaited() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20));
    }

    private void awaitAtB(long revision) {
        awaited().until(() -> toB.sites().status().join().revision() >= revision);
    }

    private static <A> A within(CompletableFuture<A> event) {
        return event.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** What a watch has told. */
    private static final class Heard implements WatchListener {
        final List<Long> revisions = new CopyOnWriteArrayList<>();
        final List<Integer> values = new CopyOnWriteArrayList<>();
        final CompletableFuture<Long> compacted = new CompletableFuture<>();

        @Override
        public void onAnswer(WatchResponse response) {
            response.getEventsList().forEach(event -> {
                revisions.add(event.getKv().getModRevision());
                values.add(Integer.valueOf(event.getKv().getValue().toStringUtf8()));
            });
        }

        @Override
        public void onCompacted(WatchResponse response) {
            compacted.complete(response.getCompactRevision());
        }

        @Override
        public void onRefused(String reason) {
            compacted.completeExceptionally(new AssertionError(reason));
        }
    }

    private Heard watch(KvClient client, long fromRevision) {
        Heard heard = new Heard();
        client.raw()
                .watch(
                        WatchCreateRequest.newBuilder()
                                .setKey(PREFIX)
                                .setRangeEnd(KeyRange.prefix(PREFIX).end())
                                .setStartRevision(fromRevision)
                                .build(),
                        heard);
        return heard;
    }

    private static long put(KvClient client, int number) {
        ByteString value = ByteString.copyFromUtf8(Integer.toString(number));
        return client.keys()
                .put(PREFIX.concat(value), value, PutOptions.DEFAULT)
                .revision()
                .orElseThrow();
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @Test
    void plannedSwitch_underLoad_losesNoWriteAndNoEvent() throws Exception {
        Heard atBoth = watch(both, 1);
        Heard atTheStandby = watch(toB, 1);
        CompletableFuture<Integer> last = new CompletableFuture<>();
        try (AutoCloseableThread load = new AutoCloseableThread()) {
            Future<Integer> written = load.run(() -> {
                int number = 0;
                while (!last.isDone() || number < last.join()) {
                    put(both, number++);
                }
                return number;
            });
            awaited().until(() -> atTheStandby.values.size() > 100);

            Switched done = toB.sites().takeOver(toA, TIMEOUT).join();

            assertThat(done.withoutWrites()).isPresent();
            awaited()
                    .until(() -> atTheStandby.values.size() > 0
                            && atTheStandby.revisions.get(atTheStandby.revisions.size() - 1) > done.revision() + 50);
            last.complete(atTheStandby.values.size());
            int count = written.get();
            awaited().until(() -> atBoth.values.size() >= count && atTheStandby.values.size() >= count);
            assertThat(atBoth.values).isEqualTo(numbers(count));
            assertThat(atTheStandby.values).isEqualTo(numbers(count));
            assertThat(atBoth.revisions).isEqualTo(atTheStandby.revisions);
        }
        assertThat(toB.sites().status().join().role()).isEqualTo(Role.LEADS);
        assertThat(toA.sites().status().join().role()).isEqualTo(Role.FOLLOWS);
    }

    /** One more thread, which ends with the test. */
    private static final class AutoCloseableThread implements AutoCloseable {
        private final ExecutorService thread = Executors.newSingleThreadExecutor();

        <A> Future<A> run(Callable<A> task) {
            return thread.submit(task);
        }

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }

    @Test
    void plannedSwitch_ofASessionALeaseAndALock_allContinue() {
        Session session = both.session();
        try (Lease lease = both.keys().openLease(Duration.ofSeconds(5));
                Lock lock = both.keys().lock("jobs", lease, TIMEOUT)) {
            session.keys().put(PREFIX, PREFIX, PutOptions.DEFAULT);
            awaitAtB(session.token().revision());

            toB.sites().takeOver(toA, TIMEOUT).join();

            assertThat(session.keys().read(PREFIX, GetOptions.DEFAULT).count()).isEqualTo(1);
            assertThat(both.keys()
                            .commit(Txn.when(lock.held()).then(Op.put(PREFIX, PREFIX)))
                            .succeeded())
                    .isTrue();
            long before = System.nanoTime();
            // Longer than its TTL: it lives only if it is renewed at b.
            awaited()
                    .until(() ->
                            System.nanoTime() - before > Duration.ofSeconds(7).toNanos() || !lease.isAlive());
            assertThat(lease.isAlive()).isTrue();
            assertThat(toB.leases().timeToLive(lease.id(), false).join().getTTL())
                    .isPositive();
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void promotion_afterTheLossOfASite_writesContinueAndWatchesOfLostRevisionsEnd() {
        long shared = put(both, 0);
        awaitAtB(shared);
        Heard next = watch(both, shared + 1);
        Lease keyed = both.keys().openLease(Duration.ofSeconds(9));
        Lease empty = both.keys().openLease(Duration.ofSeconds(9));
        Lock lock = both.keys().lock("jobs", keyed, TIMEOUT);
        awaitAtB(lock.revision());

        a.kill(0);
        Promoted done = promote();
        long revision = put(both, 1);

        assertThat(done.sharedRevision()).isEqualTo(lock.revision());
        assertThat(revision).isGreaterThan(shared + 1_000_000_000);
        long compacted = within(next.compacted);
        assertThat(compacted).isBetween(shared + 1_000_000_000, revision);
        Heard again = watch(both, compacted);
        awaited().until(() -> again.values.equals(List.of(1)));
        assertThat(both.keys().read("n/0").count()).isEqualTo(1);

        within(empty.lost());
        assertThat(keyed.isAlive()).isTrue();
        assertThat(both.keys()
                        .commit(Txn.when(lock.held()).then(Op.put(PREFIX, PREFIX)))
                        .succeeded())
                .isTrue();
    }

    @Test
    void update_withAStandby_writesOnlyItsKey_whileCommitOnceAddsAnIdempotencyKey() {
        awaited().until(() -> !toA.sites().status().join().standbys().isEmpty());

        both.keys().update("n/0", old -> Optional.of("1"));
        both.keys().update("n/0", old -> old.map(text -> text + "2"));
        assertThat(storedKeys()).containsExactly("n/0");
        assertThat(both.keys().get("n/0")).contains("12");

        both.keys().commitOnce(Txn.of(Op.put("n/0", "3")));
        assertThat(storedKeys()).hasSize(2).last().asString().contains("lockstep-once/");
    }

    private List<String> storedKeys() {
        return toA.raw().range(GetOptions.DEFAULT.withPrefix().toRequest(ByteString.EMPTY)).join().getKvsList().stream()
                .map(each -> each.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void update_whoseResponseIsLostDuringAPromotion_isUnknownAndHappensOnce() {
        awaited().until(() -> !toA.sites().status().join().standbys().isEmpty());
        LostResponses connection = new LostResponses();
        connection.losesAll = true;
        try (KvClient lossy = KvClient.builder()
                .endpoints(a.endpoint(0), b.endpoint(0))
                .interceptors(connection)
                .numberedWrites(true)
                .build()) {
            CompletableFuture<Optional<String>> update =
                    lossy.keys().async().update("n/0", old -> Optional.of(old.orElse("") + "1"));
            awaited().until(() -> toB.keys().read("n/0", Consistency.stale()).count() == 1);

            a.kill(0);
            connection.losesAll = false;
            promote();

            assertThat(update).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(UnknownOutcome.class);
            assertThat(toB.keys().get("n/0")).contains("1");
        }
    }

    /** The first site still runs and can be reached, but hears no more events. */
    @Test
    void promotion_whileTheOtherSiteRuns_endsWatchesThere() {
        awaitAtB(put(both, 0));
        // A site asks only those that it knows whether they have taken over.
        awaited().until(() -> !toA.sites().status().join().standbys().isEmpty());
        Heard heard = watch(both, 1);
        awaited().until(() -> heard.values.equals(List.of(0)));

        toB.sites().promote(true).join();
        put(toB, 1);

        within(heard.compacted);
        awaited().until(() -> toA.sites().status().join().role() == Role.SUPERSEDED);
        assertThat(put(both, 2)).isGreaterThan(1_000_000_000);
    }

    @Test
    void drill_servesOnlyClientsThatListNoOtherSite() throws IOException {
        awaitAtB(put(both, 0));
        String alias = b.endpoints().get(0).replace("127.0.0.1", "localhost");
        List<String> bFirst = List.of(b.endpoints().get(0), a.endpoints().get(0));
        try (KvClient near = client(bFirst);
                KvClient restarted = client(bFirst);
                KvClient ofTheDrill = client(List.of(b.endpoints().get(0), alias))) {
            Heard atTheStandby = watch(near, 1);
            awaited().until(() -> atTheStandby.values.equals(List.of(0)));

            toB.sites().detach().join();
            put(ofTheDrill, 7);
            put(restarted, 1);

            assertThat(toA.keys().get("n/1")).isPresent();
            assertThat(toB.keys().get("n/7")).isPresent();
            assertThat(near.keys().read("n/7", Consistency.stale()).count()).isZero();
            awaited().until(() -> atTheStandby.values.size() > 1);
            assertThat(atTheStandby.values).containsExactly(0, 1);
            Endpoint drill = Endpoint.parse(b.endpoints().get(0));
            assertThatThrownBy(() -> near.maintenance().snapshot(drill, OutputStream.nullOutputStream(), left -> {}))
                    .as("a backup of the drill, for a client of both sites")
                    .isInstanceOf(IOException.class);
            try (KvClient fresh =
                    client(List.of(b.endpoints().get(0), b.endpoints().get(0).replace("http://", "")))) {
                fresh.maintenance().snapshot(drill, OutputStream.nullOutputStream(), left -> {});
            }

            a.kill(0);
            Keyspace inTheOutage = both.keys().withTimeout(Duration.ofSeconds(1));
            assertThatThrownBy(() -> inTheOutage.get("n/0")).isInstanceOf(DefiniteFailure.class);
            assertThatThrownBy(() -> inTheOutage.put("n/2", "2")).isInstanceOf(ClientException.class);
            assertThat(toB.keys().get("n/2")).isEmpty();

            assertThatThrownBy(toB.sites().promote(false)::join).hasMessageContaining("use --force");
            assertThat(toB.sites().promote(true).join().revision()).isGreaterThan(1_000_000_000);
            put(restarted, 3);
            assertThat(toB.keys().get("n/3")).isPresent();
        }
    }

    @Test
    void newCluster_besideTheSiteThatHasServedAClient_getsNoCallOfIt() {
        try (EmbeddedCluster empty = EmbeddedCluster.start(1);
                KvClient client =
                        client(List.of(a.endpoints().get(0), empty.endpoints().get(0)))) {
            put(client, 0);
            a.kill(0);

            assertThatThrownBy(() ->
                            client.keys().withTimeout(Duration.ofSeconds(1)).get("n/0"))
                    .isInstanceOf(DefiniteFailure.class);
        }
    }

    private Promoted promote() {
        List<Promoted> done = new ArrayList<>();
        awaited()
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof DefiniteFailure)
                .until(() -> done.add(toB.sites().promote(false).join()));
        return done.get(0);
    }
}
