package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Adding in a transaction, delays and timeouts of a queue, on a real node. */
@Tag("full")
@Lockstep(nodes = 1)
@Timeout(180)
final class QueueStepsTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration HOUR = Duration.ofHours(1);

    private final KvClient client;
    private final Keyspace keys;
    private final Lease lease;

    QueueStepsTest(EmbeddedCluster cluster) {
        client = KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(LONG)
                .build();
        keys = client.keys();
        lease = keys.openLease(HOUR);
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private WorkQueue.Item take(WorkQueue queue) {
        return queue.take(lease, LONG).orElseThrow();
    }

    @Test
    void adding_inATransactionOfAnotherKeyspace_addsInOrderOrNotAtAll() {
        WorkQueue queue = keys.withPrefix("jobs/").queue("steps");
        Keyspace shop = keys.withPrefix("shop/");
        queue.add("0");
        shop.commit(Txn.when(Compare.exists("nothing")).then(queue.adding("never")));
        Txn five = Txn.of(
                IntStream.rangeClosed(1, 5).mapToObj(i -> queue.adding("" + i)).toArray(Op[]::new));
        shop.commit(five);
        shop.commitOnce(five); // the same items
        queue.add("6");
        assertThat(queue.items(10)).extracting(KeyValue::value).containsExactly("0", "1", "2", "3", "4", "5", "6");
        assertThat(shop.list("")).isEmpty();
    }

    @Test
    void release_ofAFailingItem_delaysIt_andFencesItsConsumer() {
        WorkQueue queue = keys.queue("release");
        List.of("bad", "good").forEach(queue::add);
        for (int i = 0; i < 9; i++) { // so that the delay outlasts this test
            WorkQueue.Item bad = take(queue);
            bad.release(Duration.ZERO);
            awaitLoss(bad);
        }
        WorkQueue.Item bad = take(queue);
        assertThat(bad.value() + bad.attempt()).isEqualTo("bad10");

        bad.release();

        awaitLoss(bad);
        assertThatThrownBy(bad::done).isInstanceOf(DefiniteFailure.class);
        assertThat(take(queue).value()).isEqualTo("good");
        assertThat(queue.take(lease, Duration.ZERO)).isEmpty();
        assertThat(queue.length()).isEqualTo(2);
    }

    private void awaitLoss(WorkQueue.Item item) {
        await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .until(() -> !keys.commit(Txn.when(item.held())).succeeded());
    }

    @Test
    void item_withAShortDelay_comesByItself() {
        WorkQueue queue = keys.queue("short");
        queue.add("soon", Duration.ofMillis(1));
        WorkQueue.Item item = take(queue);
        assertThat(item.value() + item.attempt()).isEqualTo("soon1");
    }

    @Test
    void items_withADelay_arePassedOver_untilItEnds() {
        WorkQueue queue = keys.queue("delays");
        queue.add("later", HOUR);
        List.of("released", "now", "last").forEach(queue::add);
        take(queue).release(HOUR);
        assertThat(take(queue).value()).isEqualTo("now");
        assertThat(queue.length()).isEqualTo(4);

        client.leases()
                .revoke(keys.list("delays.queue/taken/").first().orElseThrow().lease())
                .join(); // the hour is over
        assertThat(take(queue).value()).isEqualTo("later");
        assertThat(take(queue).value()).isEqualTo("last");
        assertThat(queue.take(lease, Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> queue.add("x", Duration.ofSeconds(-1))).hasMessageContaining("from 0 to 365 days");
    }

    @Test
    void take_behindThousandsOfClaimedItems_findsTheOldestFreeOne() {
        PutOptions leased = PutOptions.DEFAULT.lease(lease);
        for (int batch = 0; batch < 40; batch++) {
            Txn txn = Txn.of();
            for (int i = batch * 50; i < batch * 50 + 50; i++) {
                txn = txn.then(
                        Op.put("long.queue/items/" + oldId(i), "old " + i),
                        Op.put("long.queue/taken/" + oldId(i), "", leased));
            }
            keys.commit(txn);
        }
        WorkQueue queue = keys.queue("long");
        List.of("a", "b", "c").forEach(queue::add);
        assertThat(take(queue).value()).isEqualTo("a");
        assertThat(take(queue).value()).isEqualTo("b");
        keys.delete("long.queue/taken/" + oldId(1234));
        assertThat(take(queue).value()).isEqualTo("old 1234");
        assertThat(take(queue).value()).isEqualTo("c");
    }

    private static String oldId(int number) {
        return String.format("%016x-%08d-0000-0000-0000-000000000000", 1, number);
    }

    @Test
    void take_withAnExtremeTimeout_works() {
        WorkQueue queue = keys.queue("extremes");
        assertThat(queue.take(lease, Duration.ZERO)).isEmpty();
        assertThat(queue.take(lease, Duration.ofSeconds(Long.MIN_VALUE))).isEmpty();
        queue.add("there");
        assertThat(queue.take(lease, Duration.ZERO)).isPresent();

        CompletableFuture<Optional<WorkQueue.Item>> waiting = CompletableFuture.supplyAsync(
                () -> queue.take(lease, Duration.ofSeconds(Long.MAX_VALUE)), task -> new Thread(task).start());
        await().atMost(LONG).until(() -> keys.list("extremes.queue/takers/").count() == 1);
        queue.add("late");
        assertThat(waiting.join().orElseThrow().value()).isEqualTo("late");
    }
}
