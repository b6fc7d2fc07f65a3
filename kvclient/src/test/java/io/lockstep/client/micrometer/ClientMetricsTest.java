package io.lockstep.client.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.Consistency;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A registry of Micrometer's own, and a real node. */
@Tag("full")
@Lockstep(nodes = 1)
final class ClientMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final EmbeddedCluster cluster;

    ClientMetricsTest(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    private KvClient client(ClientMetrics metrics) {
        return KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .listener(metrics)
                .build();
    }

    private double active() {
        return registry.get("lockstep.client.active").gauge().value();
    }

    @Test
    void calls_answeredAndFailed_areTimedByMethodAndOutcome() {
        try (KvClient client = client(new ClientMetrics(registry))) {
            client.keys().put("a", "1");
            client.keys().read("a", Consistency.atMost(Duration.ofSeconds(20)));
            assertThatThrownBy(() -> client.keys().put("", "1")).isInstanceOf(DefiniteFailure.class);
            await().until(() -> active() == 0);
        }

        var puts = registry.get("lockstep.client.calls").tag("method", "etcdserverpb.KV/Put");
        assertThat(puts.tag("outcome", "answered").timer().count()).isEqualTo(1);
        assertThat(puts.tag("outcome", "answered").timer().totalTime(TimeUnit.NANOSECONDS))
                .isPositive();
        assertThat(registry.get("lockstep.client.calls")
                        .tag("outcome", "failed")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(registry.get("lockstep.client.attempts")
                        .tag("method", "etcdserverpb.KV/Put")
                        .summary()
                        .totalAmount())
                .isEqualTo(2);
        assertThat(registry.get("lockstep.client.staleness").timer().count()).isEqualTo(1);
    }

    @Test
    void call_whileItWaits_isActive() {
        try (KvClient client = client(new ClientMetrics(registry))) {
            cluster.pause(0);
            CompletableFuture<?> put = client.keys().async().put("a", "1");
            assertThat(active()).isEqualTo(1);

            cluster.resume(0);
            put.join();
            await().until(() -> active() == 0);
        }
    }

    @Test
    void twoClients_withTagsOfTheirOwn_areCountedApart() {
        try (KvClient one = client(new ClientMetrics(registry, Tags.of("client", "one")));
                KvClient two = client(new ClientMetrics(registry, Tags.of("client", "two")))) {
            one.keys().put("a", "1");
            two.keys().put("a", "1");
            two.keys().put("a", "1");

            // A call is recorded after its caller has got the response.
            await().ignoreExceptions()
                    .until(() -> registry.get("lockstep.client.calls")
                                    .tag("client", "two")
                                    .timer()
                                    .count()
                            == 2);
        }
    }
}
