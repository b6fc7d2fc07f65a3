package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** From which revision a watch starts, and from which it continues. */
@Tag("full")
@Timeout(180)
final class WatchStartTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;

    /** The highest revision in the watch responses that the client has received. */
    private final AtomicLong answeredUpTo = new AtomicLong();

    private final KvClient client = KvClient.builder()
            .endpoints(cluster.endpoints())
            .timeout(TIMEOUT)
            .retries(new RetryPolicy(1000, 1000, Duration.ofMillis(25), Duration.ofMillis(200)))
            .interceptors(new Responses())
            .build();
    private final Keyspace keys = client.keys();
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private void hear(WatchEvent event) {
        heard.add(event.value());
    }

    @Test
    void watch_thatHasReturned_seesTheNextPut() throws InterruptedException {
        try (Watch _ = keys.watch("next/", this::hear)) {
            keys.put("next/a", "first");

            assertThat(heard.take()).isEqualTo("first");
        }
    }

    @Test
    void asyncWatchAndSubscription_memberHasNotAnswered_waitForIt() throws InterruptedException {
        Subscriber subscriber = new Subscriber();
        CompletableFuture<Watch> watch;
        cluster.pause(0);
        try {
            watch = keys.async().watch("paused/", this::hear);
            keys.async().events(WatchOptions.prefix("paused/")).subscribe(subscriber);

            assertThat(watch).isNotDone();
            assertThat(subscriber.subscribed).isNotDone();
        } finally {
            cluster.resume(0);
        }
        watch.join();
        subscriber.subscribed.join();
        keys.put("paused/a", "first");

        assertThat(heard.take()).isEqualTo("first");
        assertThat(heard.take()).isEqualTo("first");
    }

    @Test
    void subscribe_thatHasReturned_seesTheNextPut() throws InterruptedException {
        keys.events(WatchOptions.prefix("flow/")).subscribe(new Subscriber());
        assertThat(answeredUpTo).doesNotHaveValue(0);
        keys.put("flow/a", "first");

        assertThat(heard.take()).isEqualTo("first");
    }

    @Test
    void watch_clusterIsDown_failsInEveryForm() throws InterruptedException {
        Keyspace impatient = keys.withTimeout(Duration.ofMillis(200));
        String failure = "the watch did not start within 200 ms";
        cluster.stop(0);
        try {
            assertThatThrownBy(() -> impatient.watch("down/", this::hear))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining(failure);
            assertThatThrownBy(impatient.async().watch("down/", this::hear)::join)
                    .hasMessageContaining(failure);
            impatient.events(WatchOptions.prefix("down/")).subscribe(new Subscriber());
            impatient.async().events(WatchOptions.prefix("down/")).subscribe(new Subscriber());

            assertThat(List.of(heard.take(), heard.take())).allMatch(signal -> signal.contains(failure));
        } finally {
            cluster.restart(0);
        }
    }

    @Test
    void asyncWatch_refused_fails() {
        CompletableFuture<ClientException> ended = new CompletableFuture<>();

        CompletableFuture<Watch> watch =
                keys.async().watch(WatchOptions.range(KeyRange.between("b", "a")), this::hear, ended::complete);

        assertThatThrownBy(watch::join).cause().hasMessage("mvcc: watcher range is empty");
        assertThat(ended.join()).hasMessage("mvcc: watcher range is empty");
    }

    @Test
    void watch_onTheEventLoop_isRefused() {
        CompletableFuture<Watch> watch = CompletableFuture.supplyAsync(
                () -> keys.watch("loop/", this::hear),
                task -> client.caller().balancer().schedule(0, task));

        assertThatThrownBy(watch::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void idleWatch_afterACompactionAndARestart_continuesAndShowsOnlyProgressThatWasAskedFor()
            throws InterruptedException {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("idle"))
                .build();
        Watch watch = client.raw().watch(request, new Raw());
        keys.put("other", "1");
        long compacted = keys.put("other", "2").revision().orElseThrow();
        client.maintenance().compact(compacted, false).join();
        await().atMost(TIMEOUT).until(() -> answeredUpTo.get() >= compacted);

        cluster.restart(0);
        keys.get("idle"); // a write on the old connection would have an unknown outcome
        keys.put("idle", "new");

        assertThat(heard.take()).isEqualTo("1 events");
        await().atMost(TIMEOUT).until(() -> {
            watch.askProgress();
            return heard.contains("0 events");
        });
    }

    private final class Raw implements WatchListener {
        @Override
        public void onAnswer(WatchResponse response) {
            heard.add(response.getEventsCount() + " events");
        }

        @Override
        public void onCompacted(WatchResponse response) {
            heard.add("compacted");
        }

        @Override
        public void onRefused(String reason) {
            heard.add(reason);
        }
    }

    private final class Subscriber implements Flow.Subscriber<WatchEvent> {
        final CompletableFuture<Boolean> subscribed = new CompletableFuture<>();

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
            subscribed.complete(true);
        }

        @Override
        public void onNext(WatchEvent event) {
            hear(event);
        }

        @Override
        public void onError(Throwable failure) {
            heard.add(failure.toString());
        }

        @Override
        public void onComplete() {}
    }

    private final class Responses implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(noting(listener), headers);
                }
            };
        }

        private <A> ClientCall.Listener<A> noting(ClientCall.Listener<A> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                    if (message instanceof WatchResponse response) {
                        answeredUpTo.accumulateAndGet(response.getHeader().getRevision(), Math::max);
                    }
                    super.onMessage(message);
                }
            };
        }
    }
}
