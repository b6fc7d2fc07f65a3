package io.lockstep.node.serve.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvError;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads on a node that lags, in a cluster whose leader changes and whose responses are slow, fail, get lost, or come after their round
 * was abandoned. After each step: nobody has read a state that lacks what was committed when the read arrived, every read ends once
 * and by its deadline, and the response of an abandoned round opens nothing.
 */
class ReadRoundsSimulationTest {
    private static final int STEPS = 20_000;

    private record Arrived(WaitingRead read, ReadPosition committed) {}

    /** @param response what was committed when the question was asked; it may come at any later time */
    private record Question(ReadRound round, ReadPosition response) {}

    private Random random = new Random();
    private final SimulatedReads reads = new SimulatedReads();
    private final List<Arrived> open = new ArrayList<>();
    private final List<Question> questions = new ArrayList<>();
    private ReadPosition committed = new ReadPosition(1, 1);
    private int asked;
    private int answered;
    private int refused;
    private int late;
    private int overtaking;
    private boolean far;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomSteps_noReadIsStaleOrForgotten(long seed) {
        random = new Random(seed);
        far = seed > 8;
        for (int step = 0; step < STEPS; step++) {
            step();
            for (; asked < reads.begun.size(); asked++) {
                questions.add(new Question(reads.begun.get(asked), committed));
            }
            open.removeIf(this::isOver);
        }
        assertThat(List.of(answered, refused, late))
                .as("answered, refused, late answers")
                .allMatch(count -> count > 50);
        if (far) {
            assertThat(overtaking).as("answers out of order").isGreaterThan(50);
        }
        reads.pass(10_000);
        open.removeIf(this::isOver);
        assertThat(open).isEmpty();
        reads.publish(committed.appliedIndex(), committed.revision());
        assertThat(reads.rounds.awaitsState()).isFalse();
    }

    private void step() {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> arrive();
            case 3, 4 ->
                committed = new ReadPosition(committed.appliedIndex() + 1, committed.revision() + random.nextInt(2));
            case 5, 6 -> apply();
            case 7, 8 -> respond();
            case 9, 10 -> reads.pass(20);
            default -> disturb();
        }
    }

    private void arrive() {
        long minRevision = random.nextInt(4) == 0 ? committed.revision() + random.nextInt(3) - 1 : 0;
        open.add(new Arrived(reads.read(Math.max(0, minRevision), 100 + random.nextInt(7_000)), committed));
    }

    /** This node may be far behind, and catches up in one go. */
    private void apply() {
        if (random.nextInt(10) == 0) {
            reads.publish(committed.appliedIndex(), committed.revision());
        } else if (reads.here.appliedIndex() < committed.appliedIndex() - 10) {
            reads.publish(reads.here.appliedIndex() + 1, reads.here.revision());
        }
    }

    private void respond() {
        if (questions.isEmpty()) {
            return;
        }
        if (far) {
            reads.pass(20);
        }
        Question question = questions.remove(random.nextInt(questions.size()));
        boolean isAbandoned = reads.rounds.inFlight().noneMatch(round -> round == question.round);
        if (!isAbandoned && reads.rounds.inFlight().findFirst().orElseThrow() != question.round) {
            overtaking++;
        }
        long endedBefore = ended();
        if (random.nextInt(5) == 0) {
            reads.fail(question.round);
        } else {
            reads.answer(question.round, question.response);
        }
        if (isAbandoned) {
            late++;
            assertThat(ended()).as("the answer of an abandoned round").isEqualTo(endedBefore);
        }
    }

    private long ended() {
        return open.stream().filter(arrived -> arrived.read.hasEnded()).count();
    }

    private void disturb() {
        switch (random.nextInt(6)) {
            case 0 -> reads.changeLeader();
            case 1 -> reads.hasLeader = !reads.hasLeader;
            case 2 -> reads.pass(random.nextInt(2_000));
            case 3 -> reads.rounds.probe();
            case 4 -> questions.clear(); // lost on the way
            default -> open.stream().findAny().ifPresent(arrived -> arrived.read.response.cancel(false));
        }
    }

    /** Checks the read, whether it waits or not. */
    private boolean isOver(Arrived arrived) {
        WaitingRead read = arrived.read;
        boolean isLate = reads.nowNanos - read.deadlineNanos >= 0;
        if (!read.hasEnded()) {
            assertThat(isLate).as("waits beyond its deadline").isFalse();
            return false;
        }
        assertThat(read.response).isDone();
        if (read.response.isCancelled()) {
            return true;
        }
        KvError refusal = SimulatedReads.refusal(read);
        if (refusal == null) {
            answered++;
            assertThat(reads.here.appliedIndex() >= arrived.committed.appliedIndex()
                            || (read.minRevision > 0 && reads.here.revision() >= read.minRevision))
                    .as("reads what was committed when it arrived")
                    .isTrue();
        } else {
            refused++;
            assertThat(
                            switch (refusal) {
                                case FUTURE_REVISION -> read.minRevision > arrived.committed.revision();
                                case TIMEOUT -> isLate;
                                case NO_LEADER -> !reads.hasLeader;
                                default -> refusal == KvError.TOO_MANY_REQUESTS;
                            })
                    .as("refused with %s", refusal)
                    .isTrue();
        }
        return true;
    }
}
