package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counters on three real nodes. */
@Tag("full")
class CounterTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    CounterTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void sum_isStoredAsTextUnderTheName() {
        Keyspace keys = client.keys().withPrefix("text/");
        assertThat(keys.add("hits", 5)).isEqualTo(5);
        assertThat(keys.add("hits", -7)).isEqualTo(-2);
        assertThat(client.keys().get("text/hits")).contains("-2");
        client.keys().put("text/hits", "40");
        assertThat(keys.add("hits", 2)).isEqualTo(42);
        assertThat(keys.get("hits")).contains("42");
    }

    @Test
    void addition_thatIsNotPossible_changesNothing() {
        client.keys().put("odd", "nine");
        assertThatThrownBy(() -> client.keys().add("odd", 1))
                .isInstanceOf(DefiniteFailure.class)
                .hasMessageContaining("nine");
        client.keys().put("odd", Long.toString(Long.MAX_VALUE));
        assertThatThrownBy(() -> client.keys().add("odd", 1)).isInstanceOf(DefiniteFailure.class);
        assertThat(client.keys().add("odd", -1)).isEqualTo(Long.MAX_VALUE - 1);
    }

    @Test
    void additions_ofFiftyThreadsAndThreeClients_giveEachSumOnce() {
        List<KvClient> clients = new ArrayList<>(List.of(client));
        clients.add(KvClient.builder().endpoints(cluster.endpoint(1)).build());
        clients.add(KvClient.builder().endpoints(cluster.endpoint(2)).build());
        ExecutorService threads = Executors.newFixedThreadPool(50);
        try {
            List<CompletableFuture<List<Long>>> all = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                Keyspace keys = clients.get(i % 3).keys();
                all.add(CompletableFuture.supplyAsync(
                        () -> LongStream.range(0, 10)
                                .map(turn -> keys.withTimeout(TIMEOUT).add("many", 1))
                                .boxed()
                                .toList(),
                        threads));
            }
            assertThat(all.stream().flatMap(each -> each.join().stream()).collect(Collectors.toSet()))
                    .hasSize(500)
                    .contains(1L, 500L);
        } finally {
            threads.shutdown();
            clients.forEach(KvClient::close);
        }
    }

    @Test
    void additions_whileTheMemberInUseDies_happenOnce() {
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try {
            for (int member = 0; member < 2; member++) {
                int dying = member;
                CompletableFuture<Void> death = new CompletableFuture<>();
                List<CompletableFuture<Void>> all = new ArrayList<>();
                for (int i = 0; i < 8; i++) {
                    String counter = "dies/" + member + "/" + i;
                    all.add(CompletableFuture.runAsync(() -> addUntil(death, counter), threads));
                }
                await().atMost(TIMEOUT)
                        .until(() -> client.keys().list("dies/" + dying + "/").count() >= 8);
                cluster.kill(dying);
                death.complete(null);
                all.forEach(CompletableFuture::join);
                cluster.restart(dying);
            }
        } finally {
            threads.shutdown();
        }
    }

    /** Ends with an addition that begins after the death. */
    private void addUntil(CompletableFuture<Void> death, String counter) {
        Keyspace keys = client.keys().withTimeout(TIMEOUT);
        long added = 0;
        boolean last;
        do {
            last = death.isDone();
            assertThat(keys.add(counter, 1)).isEqualTo(++added);
        } while (!last);
        assertThat(keys.get(counter)).contains(Long.toString(added));
    }
}
