package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.Busy;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lock of a real etcdctl, and each recipe of the Java client, on one name. */
@Tag("full")
final class EtcdctlLockTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void etcdctlAndEachRecipe_inBothOrders_excludeEachOther() throws Exception {
        Path etcdctl = EtcdBinary.findOrSkip().resolveSibling("etcdctl");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(LONG)
                        .build()) {
            Keyspace keys = client.keys();
            Lease lease = keys.openLease(LONG);
            List<Callable<AutoCloseable>> recipes = List.of(
                    () -> keys.lock("r", lease, Duration.ZERO),
                    () -> keys.campaign("r", "me", lease, Duration.ZERO),
                    () -> keys.readLock("r", lease, Duration.ZERO),
                    () -> keys.writeLock("r", lease, Duration.ZERO),
                    () -> keys.permit("r", 2, lease, Duration.ZERO));
            for (Callable<AutoCloseable> first : recipes) {
                AutoCloseable held = first.call();
                Process other =
                        new ProcessBuilder(etcdctl.toString(), "--endpoints", cluster.endpoint(0), "lock", "r").start();
                try {
                    await().atMost(LONG).until(() -> keys.list("r/").count() == 2);
                    await().during(Duration.ofMillis(300))
                            .until(() -> other.getInputStream().available() == 0);
                    held.close();
                    await().atMost(LONG).until(() -> other.getInputStream().available() > 0);

                    assertThat(keys.mutex("r").tryLock()).isFalse();
                    recipes.forEach(second -> assertThatThrownBy(second::call).isInstanceOf(Busy.class));
                } finally {
                    other.destroyForcibly().waitFor();
                }
                keys.delete(KeyRange.prefix("r/"));
            }
        }
    }
}
