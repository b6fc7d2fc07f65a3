package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Upkeep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class NoSpaceTest {
    @Test
    void put_underNoSpace_namesTheAlarmAndTheWayOut(@TempDir Path folder) {
        NodeConfig full = NodeConfig.embedded(folder.resolve("data"))
                .upkeep(Upkeep.DEFAULT.withMinFreeBytes(1L << 49))
                .build();
        try (KvNode node = KvNode.start(full)) {
            String endpoint = "127.0.0.1:" + node.clientAddresses().get(0).getPort();
            KvRun kv = new KvRun(Map.of(), folder);

            KvRun.Result put = await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> kv.run("put", "a", "1", "--endpoints", endpoint),
                            result -> result.err().contains("database space exceeded"));

            assertThat(put.exitCode()).isEqualTo(1);
            assertThat(put.err())
                    .contains("NOSPACE", "kv compact", "kv defrag --cluster", "kv alarm disarm")
                    .doesNotContain("may or may not")
                    .hasLineCount(1);

            KvRun.Result health = kv.run("endpoint", "health", "--endpoints", endpoint);

            assertThat(health.exitCode()).isEqualTo(1);
            assertThat(health.out()).endsWith(" is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n");
        }
    }
}
