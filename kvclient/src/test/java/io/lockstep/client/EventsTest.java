package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A watch as a stream keeps the rules of reactive streams, on three real nodes. */
@Tag("full")
@Timeout(60)
class EventsTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    EventsTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    /** Notes what it gets, and whether two signals ever came at once. */
    private static class Heard implements Flow.Subscriber<WatchEvent> {
        final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        final List<String> values = new CopyOnWriteArrayList<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        final CompletableFuture<Boolean> complete = new CompletableFuture<>();
        final AtomicBoolean overlapped = new AtomicBoolean();
        private final AtomicBoolean inside = new AtomicBoolean();

        private void alone(Runnable signal) {
            if (!inside.compareAndSet(false, true)) {
                overlapped.set(true);
            }
            signal.run();
            inside.set(false);
        }

        @Override
        public void onSubscribe(Flow.Subscription given) {
            alone(() -> subscription.complete(given));
        }

        @Override
        public void onNext(WatchEvent event) {
            alone(() -> values.add(event.value()));
        }

        @Override
        public void onError(Throwable why) {
            alone(() -> failure.complete(why));
        }

        @Override
        public void onComplete() {
            alone(() -> complete.complete(true));
        }

        void request(long count) {
            subscription.join().request(count);
        }

        void awaitValues(String... expected) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(values).containsExactly(expected));
        }
    }

    private long put(String key, int count) {
        long first = client.keys().put(key, "1").revision().orElseThrow();
        IntStream.rangeClosed(2, count).forEach(value -> client.keys().put(key, String.valueOf(value)));
        return first;
    }

    private Heard subscribe(WatchOptions options) {
        Heard heard = new Heard();
        client.keys().events(options).subscribe(heard);
        return heard;
    }

    @Test
    void subscriber_getsAsManyEventsAsItHasRequested() {
        WatchOptions options = WatchOptions.key("paced").from(put("paced", 5));
        Heard heard = subscribe(options);

        heard.request(1);
        heard.request(1);
        heard.awaitValues("1", "2");
        // Another watch sees all of them, while this one gets nothing that it has not requested.
        Heard all = subscribe(options);
        all.request(Long.MAX_VALUE);
        all.request(Long.MAX_VALUE);
        all.awaitValues("1", "2", "3", "4", "5");
        assertThat(heard.values).containsExactly("1", "2");

        heard.request(10);
        heard.awaitValues("1", "2", "3", "4", "5");
        assertThat(heard.overlapped).isFalse();
    }

    @Test
    void subscriber_thatRequestsWhileItIsNotified_getsOneAfterTheOther() {
        Heard heard = new Heard() {
            @Override
            public void onSubscribe(Flow.Subscription given) {
                super.onSubscribe(given);
                given.request(1);
            }

            @Override
            public void onNext(WatchEvent event) {
                super.onNext(event);
                request(1);
            }
        };

        client.keys()
                .withPrefix("own/")
                .events(WatchOptions.key("k").from(put("own/k", 100)))
                .subscribe(heard);

        await().atMost(TIMEOUT).until(() -> heard.values.size() == 100);
        assertThat(heard.overlapped).isFalse();
    }

    @Test
    void subscriber_thatCancels_getsNothingMore() {
        long from = put("cancelled", 3);
        Heard heard = new Heard() {
            @Override
            public void onNext(WatchEvent event) {
                super.onNext(event);
                subscription.join().cancel();
                subscription.join().cancel();
            }
        };
        client.keys().events(WatchOptions.key("cancelled").from(from)).subscribe(heard);
        heard.request(3);
        heard.awaitValues("1");

        heard.request(3);
        heard.request(-1);
        client.close(); // waits for the listeners

        assertThat(heard.values).containsExactly("1");
        assertThat(heard.failure).isNotDone();
        assertThat(heard.complete).isNotDone();
    }

    @Test
    void request_ofNothing_isAnError() {
        Heard heard = subscribe(WatchOptions.key("nothing"));

        heard.request(0);

        assertThat(heard.failure.orTimeout(30, TimeUnit.SECONDS).join())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("requested 0");
    }

    @Test
    void watch_thatMissedCompactedChanges_endsTheStreamWithThatFailure() {
        put("compacted", 1);
        client.maintenance().compact(put("compacted", 1), false).join();

        Heard heard = subscribe(WatchOptions.key("compacted").from(1));

        assertThat(heard.failure.orTimeout(30, TimeUnit.SECONDS).join())
                .isInstanceOf(DefiniteFailure.class)
                .hasMessage("etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void client_closedWhileSubscribersWait_completesTheirStreams() {
        Heard stalled = subscribe(WatchOptions.key("closed").from(put("closed", 3)));
        stalled.request(1);
        stalled.awaitValues("1");
        Heard idle = subscribe(WatchOptions.key("idle"));

        long start = System.nanoTime();
        client.close();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(4));
        assertThat(stalled.complete).isCompleted();
        assertThat(idle.complete).isCompleted();
        assertThat(stalled.values).containsExactly("1");
        Heard late = subscribe(WatchOptions.key("closed"));
        assertThat(late.complete).isCompleted();
    }
}
