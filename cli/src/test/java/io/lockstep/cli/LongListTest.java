package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv get} of more keys than one chunk has. */
@Tag("full")
class LongListTest {
    private static final String VALUE = "v".repeat(10_000);

    @TempDir
    Path folder;

    @Test
    void get_ofManyChunks_printsEachKeyOnceInEveryFormat() throws Exception {
        List<String> keys =
                IntStream.range(100, 200).mapToObj(number -> "list/" + number).toList();
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoint(0))
                        .timeout(Duration.ofSeconds(60))
                        .build()) {
            client.keys()
                    .commit(Txn.of(keys.stream().map(key -> Op.put(key, VALUE)).toArray(Op[]::new)));

            assertThat(get(cluster, "simple").replace(VALUE, "value"))
                    .isEqualTo(keys.stream()
                            .limit(99)
                            .map(key -> key + "\nvalue\n")
                            .collect(Collectors.joining()));
            String json = get(cluster, "json");
            assertThat(json).hasLineCount(1).containsOnlyOnce("\"header\"").endsWith("\"more\":true,\"count\":100}\n");
            assertThat(json.split("\"key\":", -1)).hasSize(1 + 99);
            try (InputStream metrics =
                    URI.create(cluster.endpoint(0) + "/metrics").toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .containsPattern("grpc_server_started_total\\{grpc_method=\"RangeStream\".* 2\\.0");
            }
        }
    }

    private String get(EmbeddedCluster cluster, String format) {
        KvRun.Result result = new KvRun(Map.of(), folder)
                .run(
                        "get",
                        "list/",
                        "--prefix",
                        "--limit=99",
                        "-w",
                        format,
                        "--endpoints",
                        cluster.endpoint(0),
                        "--command-timeout=60s");
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }
}
