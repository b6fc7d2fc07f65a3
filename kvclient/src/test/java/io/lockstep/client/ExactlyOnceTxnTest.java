package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counters and queues over a connection that loses responses, and delivers requests again later. */
@Tag("full")
class ExactlyOnceTxnTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LostResponses connection = new LostResponses();
    private final KvClient lossy;

    ExactlyOnceTxnTest(EmbeddedCluster cluster) {
        super(cluster);
        lossy = KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .interceptors(connection)
                .build();
    }

    @AfterEach
    void closeLossy() {
        lossy.close();
    }

    @Test
    void additions_whoseResponsesAreLost_happenOnce() {
        for (int i = 1; i <= 5; i++) {
            assertThat(lossy.keys().add("once", 10)).isEqualTo(10L * i);
            connection.repeatAll(client);
        }
        assertThat(connection.lost).hasValueGreaterThanOrEqualTo(5);
        assertThat(client.keys().get("once")).contains("50");
    }

    @Test
    void items_whoseResponsesAreLost_areAddedTakenAndFinishedOnce() {
        WorkQueue queue = lossy.keys().queue("once");
        try (Lease lease = lossy.keys().openLease(Duration.ofSeconds(60))) {
            queue.add("a");
            queue.add("b");
            connection.repeatAll(client);
            assertThat(queue.length()).isEqualTo(2);

            WorkQueue.Item a = queue.take(lease, TIMEOUT).orElseThrow();
            connection.repeatAll(client);
            WorkQueue.Item b = queue.take(lease, TIMEOUT).orElseThrow();
            connection.repeatAll(client);
            assertThat(a.value() + b.value()).isEqualTo("ab");
            assertThat(client.keys().list("once.queue/taken/")).hasSize(2);

            Txn mine = Txn.when(Compare.missing("a done")).then(Op.put("a done", "yes"));
            assertThat(a.done(mine)).isTrue();
            connection.repeatAll(client);
            b.done();
            assertThat(queue.length()).isZero();
            assertThat(client.keys().list("once.queue/taken/")).isEmpty();
            assertThat(client.keys().read("a done").first().orElseThrow().version())
                    .isEqualTo(1);
        }
        assertThat(connection.lost).hasValueGreaterThanOrEqualTo(5);
    }

    @Test
    void addition_thatIsUnderWayWhenTheClientIsClosed_ends() {
        connection.losesAll = true;
        CompletableFuture<Long> adding = lossy.keys().async().add("closed", 1);
        await().atMost(TIMEOUT).until(() -> connection.lost.get() >= 2);
        lossy.close();
        assertThat(adding).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(UnknownOutcome.class);
        assertThat(client.keys().get("closed")).contains("1");
    }
}
