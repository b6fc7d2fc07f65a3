package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.lockstep.node.state.writer.DeduplicationLimits;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.log.WriterRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a full deduplication table forgets. */
class WriterEvictionTest {
    private static final int ROWS = 6;

    @TempDir
    Path temp;

    @AutoClose
    private StateHarness node;

    private int level = 5;
    private int writers;

    @BeforeEach
    void open() {
        node = open("state");
    }

    private StateHarness open(String name) {
        DeduplicationLimits table = new DeduplicationLimits(ROWS, 500, 1 << 20);
        return new StateHarness(temp.resolve(name), StateHarness.smallLimits(table));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void flood_ofRowsOrOfRejections_costsOnlyItsUserTheRetriesAndTickets(int rejections) {
        Command.Builder answered = executed(batch("ann", 0));
        Command.Builder delayed = batch("ann", 0);
        Command.Builder greedy = executed(batch("reader", rejections));

        flood("reader", rejections);
        restart();

        assertThat(outcome(answered)).isEqualTo("repeated");
        assertThat(outcome(delayed)).isEqualTo("executed");
        assertThat(outcome(greedy)).isEqualTo("TICKET_EXPIRED");
    }

    @Test
    void retries_acrossTheChangeOfLevel_areNotExecutedAgain() {
        level = 4;
        Command.Builder forgotten = executed(batch("ann", 0));
        flood("reader", 0);
        assertThat(outcome(forgotten)).as("as in 0.6.0").isEqualTo("TICKET_EXPIRED");
        Command.Builder kept = executed(batch("ann", 0));

        level = 5;
        flood("reader", 0);

        assertThat(outcome(forgotten)).isEqualTo("TICKET_EXPIRED");
        assertThat(outcome(kept)).isEqualTo("repeated");
    }

    @ParameterizedTest
    @CsvSource({"ann, ''", "'', ann"})
    void evictedBatch_afterAuthIsTurnedOffOrOn_isNotExecutedAgain(String before, String after) {
        Command.Builder batch = executed(batch(before, 0));
        flood(before, 0);

        assertThat(outcome(batch.setUser(after))).isEqualTo("TICKET_EXPIRED");
    }

    @Test
    void batchesOfManyUsers_happenOnce_andAlikeOnAMemberThatRestarts() {
        Random random = new Random(1);
        List<Command.Builder> sent = new ArrayList<>();
        Set<Command.Builder> done = Sets.newIdentityHashSet();
        try (StateHarness steady = open("steady")) {
            for (int step = 1; step <= 1200; step++) {
                sent.add(batch(
                        "user" + random.nextInt(random.nextBoolean() ? 3 : 300),
                        random.nextInt(2) * random.nextInt(9)));
                Command.Builder batch = sent.get(Math.max(0, step - 1 - random.nextInt(1 << random.nextInt(10))));

                String outcome = outcome(batch);

                assertThat(!outcome.equals("executed") || done.add(batch))
                        .as("executed once")
                        .isTrue();
                assertThat(outcome).isEqualTo(describe(steady.run(level, batch)));
                if (step % 200 == 0) {
                    restart();
                }
                assertThat(node.state.deduplication()).isEqualTo(steady.state.deduplication());
            }
        }
    }

    private void restart() {
        node.close();
        open();
    }

    private void flood(String user, int rejections) {
        for (int i = 0; i < 2 * ROWS; i++) {
            executed(batch(user, rejections));
        }
    }

    /** Returns the first batch of a new writer, with a new ticket. */
    private Command.Builder batch(String user, int rejections) {
        NumberedBatch.Builder batch = NumberedBatch.newBuilder()
                .setWriter("writer-" + writers++)
                .setSequence(1)
                .setPosition(node.state.deduplication().position());
        batch.addWritesBuilder().setCommand(StateHarness.put("k", "v"));
        for (int i = 0; i < rejections; i++) {
            batch.addWritesBuilder().getRejectedBuilder().setText("denied");
        }
        return Command.newBuilder().setUser(user).setBatch(batch);
    }

    private Command.Builder executed(Command.Builder batch) {
        assertThat(outcome(batch)).isEqualTo("executed");
        return batch;
    }

    private String outcome(Command.Builder batch) {
        return describe(node.run(level, batch));
    }

    private static String describe(CommandResult result) {
        if (result.rejection() != null) {
            return result.rejection().name();
        }
        return result.response() instanceof WriterRecord ? "repeated" : "executed";
    }
}
