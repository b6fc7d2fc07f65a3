package io.lockstep.node.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.rpc.FakeNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WatchHubTest {
    @Test
    void tick_ofAShortProgressInterval_isATenthOfIt() {
        assertThat(WatchHub.tickMillis(Duration.ofMillis(100))).isEqualTo(10);
        assertThat(WatchHub.tickMillis(Duration.ofMinutes(10))).isEqualTo(100);
    }

    @Test
    void readOfHistory_thatRunsOutOfMemory_isRepeated() {
        AtomicBoolean failed = new AtomicBoolean();
        ByteString key = ByteString.copyFromUtf8("k");
        try (FakeNode node = new FakeNode()) {
            node.putWatched(key, key);
            node.views = () -> {
                if (Thread.currentThread().getName().endsWith("watch-reads") && !failed.getAndSet(true)) {
                    throw new OutOfMemoryError("planted");
                }
                return node.acquire();
            };
            CompletableFuture<ByteString> received = new CompletableFuture<>();
            WatchStream stream = node.watches.open(new WatchResponseSink() {
                @Override
                public boolean isReady() {
                    return true;
                }

                @Override
                public void send(WatchResponse.Builder response, long revision) {
                    response.getEventsList()
                            .forEach(event -> received.complete(event.getKv().getKey()));
                }

                @Override
                public void fail(Throwable failure) {
                    received.completeExceptionally(failure);
                }
            });
            stream.create(WatchCreateRequest.newBuilder()
                    .setKey(key)
                    .setStartRevision(1)
                    .build());

            assertThat(received).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(key);
            assertThat(failed).isTrue();
        }
    }
}
