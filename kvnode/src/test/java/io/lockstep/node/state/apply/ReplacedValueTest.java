package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.compact;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchLimits;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.state.storage.LargeValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedValueTest {
    private static final String LARGE = "x".repeat(LargeValues.MIN_BYTES);

    /** Holds the watch thread from the creation of the watch until the test releases it. */
    private static final class HeldOutlet implements WatchResponseSink {
        final CompletableFuture<Void> created = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final CompletableFuture<Event> event = new CompletableFuture<>();

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(WatchResponse.Builder response, long revision) {
            created.complete(null);
            released.join();
            response.getEventsList().forEach(event::complete);
        }

        @Override
        public void fail(Throwable failure) {
            event.completeExceptionally(failure);
        }
    }

    @Test
    void largeValue_compactedWhileTheWatchThreadIsBusy_reachesTheWatcher(@TempDir Path folder) throws Exception {
        HeldOutlet outlet = new HeldOutlet();
        try (StateHarness node = new StateHarness(folder);
                WatchHub hub = new WatchHub(WatchLimits.of(1 << 20, Duration.ofHours(1)), node.state::acquireView)) {
            node.run(FeatureLevel.SUPPORTED, put("key", LARGE));
            hub.open(outlet)
                    .create(WatchCreateRequest.newBuilder()
                            .setKey(bytes("key"))
                            .setPrevKv(true)
                            .build());
            outlet.created.get(1, TimeUnit.MINUTES);

            node.run(put("key", "small"));
            hub.onChanges(node.changes.get(node.changes.size() - 1));
            node.run(compact(3));
            node.runBackground();
            outlet.released.complete(null);

            assertThat(outlet.event.get(1, TimeUnit.MINUTES).getPrevKv().getValue())
                    .isEqualTo(bytes(LARGE));
        }
    }
}
