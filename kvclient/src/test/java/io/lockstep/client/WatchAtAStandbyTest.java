package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class WatchAtAStandbyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static KvClient client(String... endpoints) {
        return KvClient.builder().endpoints(endpoints).timeout(TIMEOUT).build();
    }

    @Test
    void watch_atAStandbyThatHasLostItsSource_followsTheWritesToTheLeadingSite() {
        try (EmbeddedCluster standby = EmbeddedCluster.start(1);
                EmbeddedCluster leading = EmbeddedCluster.start(1);
                KvClient client = client(standby.endpoint(0), leading.endpoint(0))) {
            try (EmbeddedCluster lost = EmbeddedCluster.start(1);
                    KvClient operator = client(standby.endpoint(0))) {
                operator.sites()
                        .follow(List.of(Endpoint.parse(lost.endpoint(0))), true)
                        .join();
            }
            CompletableFuture<String> seen = new CompletableFuture<>();
            try (Watch _ = client.keys().watch("k", event -> seen.complete(event.value()))) {
                client.keys().put("k", "v");

                assertThat(seen).succeedsWithin(TIMEOUT).isEqualTo("v");
            }
        }
    }
}
