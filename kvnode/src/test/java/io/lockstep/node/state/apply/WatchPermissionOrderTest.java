package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchLimits;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.serve.watch.WatchStream;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On no path does a change overtake the earlier loss of a permission. Here, adding a role stands for that loss. */
@Tag("full")
@Tag("core")
class WatchPermissionOrderTest {
    private static final WatchLimits LIMITS = WatchLimits.of(1 << 20, Duration.ofHours(1));
    private static final WatchCreateRequest WATCH =
            WatchCreateRequest.newBuilder().setKey(bytes("key")).build();

    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

    private final WatchResponseSink sink = new WatchResponseSink() {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(WatchResponse.Builder response, long revision) {
            responses.add(response.build());
        }

        @Override
        public Optional<String> denial(ByteString key, ByteString rangeEnd, ReadView view) {
            return view.permissions().roleNames().stream().findFirst();
        }

        @Override
        public void fail(Throwable failure) {}
    };

    private static Command.Builder revocation() {
        return Command.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName("denied"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterChange_liveOrFromHistory_isNotDelivered(boolean fromHistory, @TempDir Path folder) throws Exception {
        try (StateHarness node = new StateHarness(folder);
                WatchHub hub = new WatchHub(LIMITS, node.state::acquireView)) {
            node.run(put("key", "earlier"));
            hub.open(sink).create(WATCH, () -> {}).join();
            assertThat(responses.remove().getCreated()).isTrue();

            node.run(revocation());
            node.run(put("key", "secret"));
            if (fromHistory) {
                hub.onStateReplaced();
            } else {
                hub.onChanges(node.changes.get(node.changes.size() - 1));
            }

            assertThat(responses.poll(1, TimeUnit.MINUTES))
                    .extracting(WatchResponse::getCancelReason)
                    .isEqualTo("denied");
        }
    }

    @Test
    void watch_thatWasCheckedBeforeTheLoss_isNotCreatedAfterIt(@TempDir Path folder) throws Exception {
        try (StateHarness node = new StateHarness(folder);
                WatchHub hub = new WatchHub(LIMITS, node.state::acquireView)) {
            WatchStream stream = hub.open(sink);
            node.run(revocation());

            stream.create(WATCH, () -> {}).join();

            assertThat(responses).extracting(WatchResponse::getCancelReason).containsExactly("denied");
        }
    }
}
