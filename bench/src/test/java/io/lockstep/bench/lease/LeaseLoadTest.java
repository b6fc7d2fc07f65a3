package io.lockstep.bench.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(120)
final class LeaseLoadTest {
    private static final int LEASES = 200;
    private static final int TTL_SECONDS = 5;
    private static final long TIMEOUT_SECONDS = 60;

    private static List<String> endpoints(EmbeddedCluster cluster) {
        return cluster.endpoints().stream()
                .map(endpoint -> endpoint.replace("http://", ""))
                .toList();
    }

    @Test
    void leases_keptAlive_outlastTheirTtl_andAMissingKeyIsCounted() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                LeaseLoad load = new LeaseLoad(endpoints(cluster), LEASES, TTL_SECONDS)) {
            load.grant();
            // Four renewals of each lease take longer than its TTL.
            await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS)).until(() -> load.renewed() >= 4 * LEASES);
            assertThat(load.countEnded()).isZero();

            KVGrpc.newBlockingStub(cluster.channel(0))
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(LeaseLoad.key(7))
                            .build());

            assertThat(load.countEnded()).isOne();
        }
    }
}
