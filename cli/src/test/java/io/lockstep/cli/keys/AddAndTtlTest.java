package io.lockstep.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.RealEtcd;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AddAndTtlTest {
    @TempDir
    Path folder;

    @Test
    void commands_againstLockstep_addAndExpire() {
        // A server's default election timeout makes the minimum TTL 2 s.
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(1)
                .timing(Duration.ofMillis(100), Duration.ofSeconds(1))
                .start()) {
            check(cluster.endpoint(0));
        }
    }

    @Test
    @Tag("full")
    void commands_againstEtcd_doTheSame() throws IOException {
        try (RealEtcd etcd = RealEtcd.start(folder)) {
            check(etcd.endpoint());
        }
    }

    private void check(String endpoint) {
        KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", endpoint, "LOCKSTEP_COMMAND_TIMEOUT", "2m"), folder);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> kv.run("put", "word", "12\n").exitCode() == 0);
        assertThat(kv.run("add", "n").out()).isEqualTo("1\n");
        assertThat(kv.run("add", "n", "-3", "--min", "-2", "-w", "json").out())
                .isEqualTo("{\"added\":true,\"value\":-2}\n");
        KvRun.Result refused = kv.run("add", "n", "-1", "--min", "-2");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("\"n\" is -2, and -3 would be below -2");
        assertThat(kv.run("add", "word").err()).contains("word is not a number: \"12\\n\"");

        assertThat(kv.run("add", "window", "--ttl", "1s").err()).contains("it is 1 s; use at least ");
        assertThat(kv.run("add", "window", "--ttl", "2s").out()).isEqualTo("1\n");
        assertThat(kv.run("put", "day", "1", "--ttl", "1d12h").out()).isEqualTo("OK\n");
        String lease = kv.run("export", "day").out();
        assertThat(lease).contains("\"ttl\":129600");
        assertThat(kv.run("put", "n", "1", "--ttl", "0").err()).contains("must be above 0");
        assertThat(kv.runWithInput("\nput n 1 --ttl 5\n\n\n", "txn").err()).contains("can't have --ttl");
        assertThat(kv.run("put", "n", "1", "--ttl", "2s").out()).isEqualTo("OK\n");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> kv.run("get", "n", "x").out().equals("word\n12\n\n"));
    }
}
