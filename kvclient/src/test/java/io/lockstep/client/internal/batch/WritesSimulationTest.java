package io.lockstep.client.internal.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.batch.RequestIdCodec;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the client's numbering against the server's table, over a network that loses, delays and duplicates, and checks
 * W1 to W5. {@code -Dwrites.seeds=N} runs more seeds; they share one store, so a failure needs all seeds before it.
 */
class WritesSimulationTest {
    private static final int SEEDS = Integer.getInteger("writes.seeds", Seeds.scaled(60));
    private static final int STEPS = 400;
    private static final String USER = "ann";

    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<WriteBatchSequencer.Batch<Call>> network = new ArrayList<>();
    private SimulatedStore store;
    private SplittableRandom random;
    private long nowNanos;

    /** Counts the commands that made the table forget. */
    private long expiries;

    private static final class Call implements WriteBatchSequencer.Entry {
        private final Client client;
        private final int number;
        private final Write write;
        private WriteResult executed;
        private boolean done;
        private boolean failed;

        Call(Client client, Write write) {
            this.client = client;
            this.number = ++client.started;
            this.write = write;
        }

        @Override
        public Write write() {
            return write;
        }

        @Override
        public boolean isDone() {
            return done;
        }
    }

    private final class Client {
        private final WriteBatchSequencer<Call> sequence =
                new WriteBatchSequencer<>(() -> "writer-" + random.nextLong());
        private int started;
        private int newestExecuted;
        private long lossesAtTicket;
    }

    @Test
    void numberedWrites_overAnUnreliableNetwork_keepTheirInvariants(@TempDir Path folder) {
        try (SimulatedStore opened = new SimulatedStore(folder)) {
            store = opened;
            for (int seed = 1; seed <= SEEDS; seed++) {
                try {
                    run(seed);
                } catch (AssertionError broken) {
                    throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
                }
            }
            System.out.println(SEEDS + " seeds: " + counts + ", evicted="
                    + store.deduplication().evicted());
        }
        if (Seeds.areFull()) {
            assertThat(counts)
                    .containsKeys(
                            "repeated",
                            "rejected",
                            "ended early",
                            "snapshots",
                            "SEQUENCE_PASSED",
                            "TICKET_EXPIRED",
                            "WRITER_OF_OTHER_USER");
        }
    }

    private void run(int seed) {
        random = new SplittableRandom(seed);
        network.clear();
        List<Client> clients = Stream.generate(Client::new).limit(2 + seed % 4).toList();
        for (int step = 0; step < STEPS; step++) {
            step(clients.get(random.nextInt(clients.size())));
            assertThat(store.deduplication().writers())
                    .as("W5: writers")
                    .isLessThanOrEqualTo(SimulatedStore.LIMITS.writers());
            if (step == STEPS / 2 && seed % 5 == 0) {
                store.installSnapshot();
                count("snapshots");
            }
        }
    }

    private void step(Client client) {
        nowNanos += TimeUnit.SECONDS.toNanos(random.nextInt(10));
        int percent = random.nextInt(100);
        if (percent < 35) {
            client.sequence.queue().add(new Call(client, new RandomWrites(random).next()));
        } else if (percent < 75) {
            attempt(client);
        } else if (percent < 82) {
            client.sequence.open().stream()
                    .filter(call -> random.nextInt(3) > 0)
                    .forEach(this::giveUp);
        } else if (percent < 83) {
            store.run(
                    Command.newBuilder().setForgetWriters(store.deduplication().position() - random.nextInt(3)));
            expiries++;
        } else if (!network.isEmpty()) {
            deliverLate(network.get(network.size() - 1 - random.nextInt(Math.min(network.size(), 12))));
        }
    }

    private void attempt(Client client) {
        WriteBatchSequencer.Batch<Call> batch = client.sequence.next(nowNanos);
        int percent = random.nextInt(100);
        if (batch == null || percent < 10) {
            return; // refused before the log
        }
        if (batch.request() == null) {
            answer(client, 0);
            return;
        }
        network.add(batch);
        if (percent < 50) {
            client.sequence.markInDoubt();
            if (percent < 30) {
                deliverLate(batch);
            }
            return;
        }
        try {
            int results = deliver(batch).getResultsCount();
            batch.writes().subList(0, results).forEach(call -> call.done = true);
            answer(client, results);
        } catch (KvException refused) {
            assertThat(losses())
                    .as("W3, W5: %s, although nothing was forgotten", refused.error())
                    .isGreaterThan(client.lossesAtTicket);
            if (!client.sequence.renewsAfter(refused.getMessage())) {
                batch.writes().forEach(this::giveUp);
            }
        }
    }

    private void answer(Client client, int results) {
        client.sequence.answered(results, store.ticket(), nowNanos);
        client.lossesAtTicket = losses();
    }

    private long losses() {
        return expiries + store.deduplication().evicted();
    }

    private void giveUp(Call call) {
        if (!call.done) {
            call.done = true;
            call.failed = !call.client.sequence.isInDoubt();
            assertThat(call.failed && call.executed != null)
                    .as("W2: an executed write has failed definitely")
                    .isFalse();
            count(call.failed ? "failed" : "unknown");
        }
    }

    private void deliverLate(WriteBatchSequencer.Batch<Call> batch) {
        try {
            deliver(batch);
            BatchRequest.Builder forged = batch.request().toBuilder();
            if (random.nextBoolean()) {
                store.execute(forged.build(), "bob");
                throw new AssertionError("W1: another user has replayed an id");
            }
            forged.getIdBuilder()
                    .setWriter("at-another-site")
                    .setTicket(RequestIdCodec.ticket(99, store.deduplication().position()));
            store.execute(forged.build(), USER);
            throw new AssertionError("W1: a batch of another timeline was executed");
        } catch (KvException refused) {
            count(refused.error().name());
        }
    }

    private BatchResponse deliver(WriteBatchSequencer.Batch<Call> batch) {
        long revision = store.revision();
        BatchResponse response = store.execute(batch.request(), USER);
        for (int at = 0; at < response.getResultsCount(); at++) {
            Call call = batch.writes().get(at);
            WriteResult result = response.getResults(at);
            if (response.getRepeated()) {
                assertThat(store.revision())
                        .as("W1: the revision after a repeated batch")
                        .isEqualTo(revision);
                checkRepeated(call, result);
            } else {
                checkExecuted(call, result);
            }
        }
        if (response.getResultsCount() < batch.writes().size()) {
            count("ended early");
        }
        return response;
    }

    private void checkRepeated(Call call, WriteResult result) {
        boolean gone = result.hasUnanswered() && call.executed.hasTxn();
        assertThat(gone ? result.getRevision() : result)
                .as("W2: the result of a retry")
                .isEqualTo(gone ? call.executed.getRevision() : call.executed);
        count(gone ? "repeated without reads" : "repeated");
    }

    private void checkExecuted(Call call, WriteResult result) {
        assertThat(call.executed).as("W1: a write was executed again").isNull();
        assertThat(call.failed)
                .as("W2: a write was executed after it had failed definitely")
                .isFalse();
        assertThat(call.number).as("W4: the order of writes").isGreaterThan(call.client.newestExecuted);
        call.executed = result;
        call.client.newestExecuted = call.number;
        count(result.hasRejected() ? "rejected" : "executed");
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
