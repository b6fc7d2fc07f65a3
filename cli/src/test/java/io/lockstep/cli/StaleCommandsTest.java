package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --consistency} reaches every call of a command. */
@Tag("full")
final class StaleCommandsTest {
    @TempDir
    Path directory;

    @Test
    void readingCommands_withoutAMajority_answerIfTheirConsistencyAllows() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            KvRun kv = KvRun.at(cluster, directory);
            // A new cluster records times once it has reached its feature level.
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                kv.done("put a/key old");
                return kv.runLine("history a/key --long").out().matches("(?s).*\\d:\\d\\d.*");
            });
            Instant between = Instant.ofEpochMilli(System.currentTimeMillis());
            await().until(() -> Instant.now().isAfter(between.plusMillis(1)));
            kv.done("put a/key new --ttl 600");
            kv.done("get a/key");
            cluster.kill(1);
            cluster.kill(2);

            for (String kind : List.of("stale", "revision:2", "bounded:1h")) {
                String option = " --consistency " + kind;
                assertThat(kv.done("get a/key --at " + between + option))
                        .startsWith("a/key\nold\n")
                        .doesNotContain("may also lack");
                assertThat(kv.done("get a/key --at now" + option)).contains("a/key\nnew\n", "may also lack");
                assertThat(kv.done("history a/key --since " + between + option)).contains("new");
                assertThat(kv.done("export a/" + option)).contains("\"ttl\":600");
                assertThat(kv.done("ls a/" + option)).contains("key");
                assertThat(kv.done("du a/" + option)).contains("a/");
            }
        }
    }
}
