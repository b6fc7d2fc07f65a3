package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv site lost} at a site that returns late: it must never say that nothing was lost. */
@Tag("full")
final class SiteLostTest {
    @TempDir
    Path directory;

    @Test
    void lost_afterMoreSitesHaveTakenOver_listsTheChanges() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1);
                EmbeddedCluster c = EmbeddedCluster.start(1)) {
            done(a, "put shared 1");
            follow(b, a);
            b.kill(0);
            done(a, "put missing 1");
            a.kill(0);
            b.restart(0);
            done(b, "site promote");
            a.restart(0);
            follow(c, b);
            done(c, "site switch");

            assertThat(lost(a, c).out())
                    .isEqualTo("{\"revision\":3,\"type\":\"PUT\",\"key\":\"missing\",\"value\":\"1\"}\n");
            assertThat(lost(a, b).err()).contains("does not lead", "--other-endpoints");
            assertThat(lost(b, c).err()).startsWith("nothing to list");

            c.kill(0);
            done(b, "site promote");

            assertThat(lost(a, b).out()).contains("\"key\":\"missing\"");
        }
    }

    private void follow(EmbeddedCluster standby, EmbeddedCluster source) {
        done(standby, "site follow " + source.endpoint(0));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> kv(standby, "get shared").out().contains("shared"));
    }

    private KvRun.Result lost(EmbeddedCluster site, EmbeddedCluster other) {
        return kv(site, "site lost --other-endpoints " + other.endpoint(0));
    }

    private void done(EmbeddedCluster site, String words) {
        KvRun.Result result = kv(site, words);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private KvRun.Result kv(EmbeddedCluster site, String words) {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", site.endpoint(0)), directory).run(words.split(" "));
    }
}
