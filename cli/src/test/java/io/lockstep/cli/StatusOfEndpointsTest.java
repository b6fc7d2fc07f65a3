package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class StatusOfEndpointsTest {
    @TempDir
    Path folder;

    @Test
    void status_withOneEndpoint_showsItsWholeClusterInsteadOfTheLocalOne() throws IOException {
        int stopped = TestPortAllocator.take();
        new LocalClusterFile("a", List.of(stopped)).write(Files.createDirectories(folder.resolve(".lockstep")));
        KvRun kv = new KvRun(
                Map.of("LOCKSTEP_ENDPOINTS", "127.0.0.1:" + stopped, "LOCKSTEP_COMMAND_TIMEOUT", "2m"), folder);
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            String endpoints = "--endpoints " + cluster.endpoint(0);

            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(
                            () -> assertThat(kv.done("status " + endpoints)).contains(cluster.endpoints()));
            assertThat(kv.done(endpoints + " status")).contains(cluster.endpoints());
            assertThat(kv.runWithInput("status\n", ("shell " + endpoints).split(" "))
                            .out())
                    .contains(cluster.endpoints());
            assertThat(kv.run("status").out()).contains("stopped: kv start 1");
        }
    }

    @Test
    void advice_toCompact_namesTheSameEndpoints() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(1)
                .upkeep(Upkeep.DEFAULT.withQuotaBytes(4_000_000))
                .start()) {
            KvRun kv = KvRun.at(cluster, folder);
            String endpoints = "--endpoints " + cluster.endpoint(0);
            Random random = new Random(1);
            byte[] noise = new byte[150_000];

            await().atMost(Duration.ofMinutes(2)).pollInSameThread().untilAsserted(() -> {
                random.nextBytes(noise);
                kv.run("put", "large", HexFormat.of().formatHex(noise));
                assertThat(kv.runLine("status " + endpoints).err())
                        .containsPattern("\"kv compact \\d+ " + endpoints + "\"");
            });
        }
    }
}
