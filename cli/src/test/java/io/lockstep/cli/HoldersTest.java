package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kv lock} and {@code kv elect} do not claim to hold what they have lost. */
@Tag("cluster")
final class HoldersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"lock job, the lock was lost", "elect job me, the leadership was lost"})
    void holder_whoseKeyIsDeleted_fails(String command, String message) {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(TIMEOUT)
                        .build()) {
            KvRun kv = new KvRun(
                    Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "2m"), folder);
            CompletableFuture<KvRun.Result> holding =
                    CompletableFuture.supplyAsync(() -> kv.run(command.split(" ")), task -> new Thread(task).start());

            await().atMost(TIMEOUT).until(() -> client.keys().delete(KeyRange.prefix("job/")) == 1);

            await().atMost(TIMEOUT).until(holding::isDone);
            assertThat(holding.join().exitCode()).isEqualTo(1);
            assertThat(holding.join().err()).contains(message, "its key was deleted");
        }
    }
}
