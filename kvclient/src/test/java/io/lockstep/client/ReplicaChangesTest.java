package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The listeners of a replica, and a replica that starts while its cluster is down. */
@Tag("full")
@Timeout(180)
final class ReplicaChangesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;

    private final KvClient client =
            KvClient.builder().endpoints(cluster.endpoint(0)).timeout(TIMEOUT).build();
    private final Keyspace keys = client.keys();
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private void hear(WatchEvent change) {
        String before = change.previous().map(KeyValue::value).orElse("none");
        heard.add(change.key() + ": " + before + " -> " + (change.deleted() ? "none" : change.value()));
    }

    @Test
    void onChange_putsAndDeletions_arriveInOrderWithThePreviousValue() throws InterruptedException {
        Keyspace flags = keys.withPrefix("flags/");
        flags.put("a", "1");
        Replica replica = flags.replica("");
        replica.onChange(this::hear);

        flags.put("a", "2");
        flags.put("b", "3");
        flags.delete("a");

        assertThat(List.of(heard.take(), heard.take(), heard.take()))
                .containsExactly("a: 1 -> 2", "b: none -> 3", "a: 2 -> none");
        assertThat(replica.get("a")).isEmpty();
        assertThat(replica.get("b", Codec.ofText(Object::toString, Integer::valueOf)))
                .contains(3);
    }

    @Test
    void onChange_listenerWaitsForItsOwnWrite_seesItInTheCopy() {
        Replica replica = keys.replica("own/");
        CompletableFuture<Boolean> seen = new CompletableFuture<>();
        replica.onChange(change -> {
            if (change.key().equals("own/question")) {
                long revision = keys.put("own/answer", "42").revision().orElseThrow();
                seen.complete(replica.awaitRevision(revision, TIMEOUT));
            }
        });

        keys.put("own/question", "?");

        assertThat(seen.join()).isTrue();
    }

    @Test
    void onChange_listenerIsBlocked_copyWaitsAndNoChangeIsLost() {
        Replica replica = keys.replica("large/");
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        List<String> changed = new CopyOnWriteArrayList<>();
        replica.onChange(change -> {
            released.join();
            changed.add(change.key());
        });
        List<String> written =
                IntStream.range(0, 12).mapToObj(number -> "large/" + number).toList();
        try {
            written.forEach(key -> keys.put(key, "x".repeat(1 << 20)));
            long last = keys.read("large/").served().revision();

            assertThat(replica.awaitRevision(last, Duration.ofMillis(500))).isFalse();
        } finally {
            released.complete(true);
        }
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(changed).isEqualTo(written));
    }

    @Test
    void replicaInBackground_clusterIsDown_startsEmptyAndLoadsLater() throws InterruptedException {
        keys.put("late/a", "1");
        cluster.stop(0);
        Replica replica;
        try {
            replica =
                    keys.withTimeout(Duration.ofSeconds(2)).withPrefix("late/").replicaInBackground("");
            replica.onChange(this::hear);

            await().atMost(TIMEOUT).until(() -> replica.failure().isPresent());
            assertThat(replica.isLoaded()).isFalse();
            assertThat(replica.awaitLoaded(Duration.ZERO)).isFalse();
            assertThat(replica.list()).isEmpty();
            assertThat(replica.age()).isGreaterThan(Duration.ofDays(365));
        } finally {
            cluster.restart(0);
        }

        assertThat(replica.awaitLoaded(Duration.ofSeconds(Long.MAX_VALUE))).isTrue();
        assertThat(replica.get("a")).contains("1");
        assertThat(heard.take()).isEqualTo("a: none -> 1");
    }
}
