package io.lockstep.console.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.client.KvClient;
import io.lockstep.console.data.WatchLongPoll.EventBatch;
import io.lockstep.console.data.WatchLongPoll.Position;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class WatchLongPollTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void position_ofAnotherTimeline_isAGapAlthoughTheClusterHasItsRevision() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(TIMEOUT)
                        .build()) {
            await().atMost(TIMEOUT).until(() -> client.sites().status().join().timeline() != 0);
            Position own = Position.parse(read(client, Position.parse("0")).next());
            client.keys().put("k", "v");

            assertThat(read(client, own).gap()).isFalse();
            assertThat(read(client, new Position(own.revision(), own.epoch(), own.timeline() + 1))
                            .gap())
                    .isTrue();
        }
    }

    private static EventBatch read(KvClient client, Position position) {
        return WatchLongPoll.read(client, ByteString.EMPTY, position);
    }
}
