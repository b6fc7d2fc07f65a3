package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches that hand over one event at a time, on three real nodes. */
@Tag("full")
class WatchEventsTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<WatchEvent> heard = new CopyOnWriteArrayList<>();
    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();

    WatchEventsTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private long put(String key, String value) {
        return client.keys().put(key, value).revision().orElseThrow();
    }

    private void awaitEvents(int count) {
        await().atMost(TIMEOUT).until(() -> heard.size() >= count);
    }

    @Test
    void watch_ofAPrefix_hearsWhatHappensBelowIt() {
        try (Watch watch = client.keys().watch("plain/", heard::add)) {
            put("plain/a", "1");
            awaitEvents(1);
        }
        assertThat(heard.get(0).key()).isEqualTo("plain/a");
        assertThat(heard.get(0).value()).isEqualTo("1");
        assertThat(heard.get(0).deleted()).isFalse();
    }

    @Test
    void watch_withOptions_hasPreviousValuesAndProgress() {
        long from = put("team/k", "1");
        client.keys().put("team/other", "1");
        client.keys().put("team/k", "2");
        client.keys().delete("team/k");
        AtomicLong upTo = new AtomicLong();
        WatchOptions options = WatchOptions.key("k").from(from).previous().progress(upTo::set);

        try (Watch watch = client.keys().withPrefix("team/").watch(options, heard::add, ended::complete)) {
            awaitEvents(3);
            await().atMost(TIMEOUT).until(() -> upTo.get() == heard.get(2).revision());
        }

        assertThat(heard).extracting(WatchEvent::key).containsExactly("k", "k", "k");
        assertThat(heard).extracting(WatchEvent::deleted).containsExactly(false, false, true);
        assertThat(heard.get(0).previous()).isEmpty();
        assertThat(heard.get(2).previous().orElseThrow().value()).isEqualTo("2");
        assertThat(heard.get(0).revision()).isEqualTo(from);
    }

    @Test
    void watch_thatMissedCompactedChanges_endsWithThatFailure() {
        put("compacted", "1");
        client.maintenance().compact(put("compacted", "2"), false).join();

        try (Watch watch = client.keys().watch(WatchOptions.key("compacted").from(1), heard::add, ended::complete)) {
            assertThat(ended.orTimeout(30, TimeUnit.SECONDS).join())
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessage("etcdserver: mvcc: required revision has been compacted")
                    .extracting(ClientException::code)
                    .isEqualTo(Status.Code.OUT_OF_RANGE);
        }
        assertThat(heard).isEmpty();
    }

    @Test
    void watch_refusedAndNobodyAsked_reachesTheUncaughtExceptionHandler() {
        CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.complete(failure));
        try (Watch watch = client.keys()
                .watch(
                        WatchOptions.range(KeyRange.between("b", "a")).from(1),
                        heard::add,
                        WatchEventDispatcher::report)) {
            assertThat(uncaught.orTimeout(30, TimeUnit.SECONDS).join())
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessage("mvcc: watcher range is empty");
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void listener_thatThrows_hearsTheNextEventAllTheSame() {
        CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.complete(failure));
        long from = client.keys()
                .commit(Txn.of(Op.put("thrown/a", "1"), Op.put("thrown/b", "1")))
                .acked()
                .revision()
                .orElseThrow();
        try (Watch watch = client.keys()
                .watch(
                        WatchOptions.prefix("thrown/").from(from),
                        event -> {
                            heard.add(event);
                            if (heard.size() == 1) {
                                throw new IllegalStateException("a mistake");
                            }
                        },
                        ended::complete)) {
            // First, since Awaitility has a handler of its own while it waits.
            assertThat(uncaught.orTimeout(30, TimeUnit.SECONDS).join()).hasMessage("a mistake");
            awaitEvents(2);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void watch_closedByItsListener_deliversNothingMoreOfTheSameRevision() {
        long from = client.keys()
                .commit(Txn.of(Op.put("closing/a", "1"), Op.put("closing/b", "1"), Op.put("closing/c", "1")))
                .acked()
                .revision()
                .orElseThrow();
        CompletableFuture<Watch> own = new CompletableFuture<>();
        CompletableFuture<Long> delivered = new CompletableFuture<>();
        WatchOptions options = WatchOptions.prefix("closing/").from(from);
        Watch watch = client.keys()
                .watch(
                        options,
                        event -> {
                            heard.add(event);
                            own.join().close();
                        },
                        ended::complete);
        own.complete(watch);

        // A second watch of the same keys, so that the first one has had its time.
        try (Watch second = client.keys().watch(options.progress(delivered::complete), event -> {}, ended::complete)) {
            assertThat(delivered.orTimeout(30, TimeUnit.SECONDS).join()).isEqualTo(from);
            awaitEvents(1);
        }
        client.close(); // waits for the listeners
        assertThat(heard).hasSize(1);
    }
}
