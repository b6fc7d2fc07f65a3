package io.lockstep.jepsen.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Items a and b are added one after the other. */
@Tag("full")
final class QueueCheckerTest {
    private final List<EnqueueAttempt> added = new ArrayList<>();
    private final List<DequeueAttempt> taken = new ArrayList<>();
    private Map<String, List<String>> finished = Map.of("a", List.of("t1"), "b", List.of("t2"));

    @BeforeEach
    void addTwo() {
        added.add(new EnqueueAttempt("a", 0, 5, Outcome.OK));
        added.add(new EnqueueAttempt("b", 10, 15, Outcome.OK));
    }

    /** @param answered then it is held for 10 */
    private void take(String value, String taker, long answered, FencedWriteOutcome end) {
        taken.add(new DequeueAttempt(value, taker, answered - 3, answered, answered + 10, answered + 12, false, end));
    }

    private List<String> problems() {
        return QueueChecker.check(added, taken, true, finished, 0).problems();
    }

    @Test
    void check_eachFinishedOnceInOrder_isValid() {
        take("a", "t1", 20, FencedWriteOutcome.DONE);
        take("b", "t2", 22, FencedWriteOutcome.UNKNOWN);
        assertThat(problems()).isEmpty();
    }

    @Test
    void check_takenAgainAfterItsFirstTakerLostIt_isValid() {
        take("a", "t0", 20, FencedWriteOutcome.REFUSED);
        take("b", "t2", 22, FencedWriteOutcome.DONE);
        take("a", "t1", 40, FencedWriteOutcome.DONE);
        assertThat(QueueChecker.check(added, taken, true, finished, 0).summary())
                .contains("1 taken more than once");
        assertThat(problems()).isEmpty();
    }

    @Test
    void check_takenWhileAnotherOneHasIt_isInvalid() {
        take("a", "t0", 20, FencedWriteOutcome.REFUSED);
        take("a", "t1", 25, FencedWriteOutcome.DONE);
        take("b", "t2", 30, FencedWriteOutcome.DONE);
        assertThat(problems()).singleElement().asString().startsWith("two takers have the same item");
        assertThat(QueueChecker.check(added, taken, true, finished, 6).verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void check_neverFinished_isInvalidIfItsAdditionWasAnswered() {
        take("a", "t1", 20, FencedWriteOutcome.DONE);
        finished = Map.of("a", List.of("t1"));
        assertThat(problems()).singleElement().asString().startsWith("lost: b");
        added.set(1, new EnqueueAttempt("b", 10, 15, Outcome.UNKNOWN));
        assertThat(problems()).isEmpty();
    }

    @Test
    void check_neverFinishedInAQueueThatWasNotEmptied_isUnknown() {
        take("a", "t1", 20, FencedWriteOutcome.DONE);
        finished = Map.of("a", List.of("t1"));
        assertThat(QueueChecker.check(added, taken, false, finished, 0).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_finishedTwice_isInvalid() {
        take("a", "t1", 20, FencedWriteOutcome.DONE);
        take("b", "t2", 22, FencedWriteOutcome.DONE);
        take("a", "t3", 50, FencedWriteOutcome.DONE);
        finished = Map.of("a", List.of("t1", "t3"), "b", List.of("t2"));
        assertThat(problems())
                .hasSize(2)
                .anyMatch(problem -> problem.startsWith("a was finished by each of [t1, t3]"))
                .anyMatch(problem -> problem.startsWith("taken after its end: t3"));
    }

    @Test
    void check_endThatTheLogKnowsOtherwise_isInvalid() {
        take("a", "t1", 20, FencedWriteOutcome.REFUSED);
        take("b", "t3", 22, FencedWriteOutcome.DONE);
        assertThat(problems()).hasSize(2).allMatch(problem -> problem.startsWith("the log says otherwise"));
    }

    @Test
    void check_finishedAfterItsLeaseHadEnded_isInvalid() {
        taken.add(new DequeueAttempt("a", "t1", 17, 20, 21, 22, true, FencedWriteOutcome.DONE));
        take("b", "t2", 22, FencedWriteOutcome.DONE);
        assertThat(problems()).singleElement().asString().startsWith("finished after its lease had ended: t1");
    }

    @Test
    void check_finishedWithoutHavingBeenAdded_isInvalid() {
        take("a", "t1", 20, FencedWriteOutcome.DONE);
        take("b", "t2", 22, FencedWriteOutcome.DONE);
        added.set(1, new EnqueueAttempt("b", 10, 15, Outcome.FAIL));
        assertThat(problems()).singleElement().asString().contains("but nobody added it");
    }

    @Test
    void check_laterItemFirst_isInvalidUnlessAFailedCallMayHaveHadTheOther() {
        take("b", "t2", 20, FencedWriteOutcome.DONE);
        take("a", "t1", 40, FencedWriteOutcome.DONE);
        assertThat(problems()).singleElement().asString().startsWith("a had been added before");
        take("", "t4", 19, FencedWriteOutcome.REFUSED);
        assertThat(problems()).isEmpty();
    }

    @Test
    void finished_ofALog_hasEachChangeOfAKey() {
        List<EventLog.Change> log = List.of(
                new EventLog.Change(2, "done/a", new KeyVersion("done/a", "t1", 2, 2, 1)),
                new EventLog.Change(3, "other", new KeyVersion("other", "t1", 3, 3, 1)),
                new EventLog.Change(4, "done/a", new KeyVersion("done/a", "t3", 2, 4, 2)),
                new EventLog.Change(5, "done/a", null));
        assertThat(QueueChecker.finished(new EventLog(log, 5), "done/")).isEqualTo(Map.of("a", List.of("t1", "t3")));
    }
}
