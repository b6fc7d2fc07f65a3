package io.lockstep.jepsen.recipe.managed;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test starts with the item "good", which was finished at its second attempt, and "bad", which is a dead letter. */
@Tag("full")
final class WorkerCheckerTest {
    private final List<EnqueueAttempt> added = new ArrayList<>();
    private final List<HandlerAttempt> attempts = new ArrayList<>();
    private final List<DeadLetter> dead = new ArrayList<>();
    private final Map<String, List<String>> finished = new HashMap<>();
    private boolean emptied = true;

    @BeforeEach
    void work() {
        add("good", Outcome.OK);
        fail("good", 1);
        finish("good", 2, FencedWriteOutcome.DONE);
        add("bad", Outcome.OK);
        List.of(1, 2, 3).forEach(number -> fail("bad", number));
        dead.add(new DeadLetter("bad", 3));
    }

    private void add(String value, Outcome outcome) {
        added.add(new EnqueueAttempt(value, 1, 2, outcome));
    }

    private void fail(String value, int number) {
        attempts.add(new HandlerAttempt(value, number, "run" + attempts.size(), FencedWriteOutcome.REFUSED));
    }

    /** The log shows it, whatever the handler learned. */
    private void finish(String value, int number, FencedWriteOutcome learned) {
        String name = "run" + attempts.size();
        attempts.add(new HandlerAttempt(value, number, name, learned));
        finished.computeIfAbsent(value, none -> new ArrayList<>()).add(name);
    }

    private CheckResult check() {
        return WorkerChecker.check(new ManagedRecipeHistory.OfQueue(added, attempts, dead, emptied), finished);
    }

    private void assertViolation(String words) {
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check().problems()).singleElement().asString().contains(words);
    }

    @Test
    void check_unknownOutcomesAndAMissedAttempt_areValid() {
        add("never arrived", Outcome.UNKNOWN);
        add("arrived", Outcome.UNKNOWN);
        finish("arrived", 2, FencedWriteOutcome.UNKNOWN);
        assertThat(check().problems()).isEmpty();
    }

    @Test
    void check_itemThatNeverEnds_isLostIfTheQueueWasEmptied() {
        add("a", Outcome.OK);
        assertViolation("lost: a");
        emptied = false;
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_itemFinishedTwice_isInvalid() {
        finish("good", 3, FencedWriteOutcome.DONE);
        assertViolation("more than once");
    }

    @Test
    void check_finishedItemAmongTheDeadLetters_isInvalid() {
        dead.add(new DeadLetter("good", 3));
        assertViolation("more than once");
    }

    @Test
    void check_itemOfAFailedTransaction_isInvalid() {
        add("a", Outcome.FAIL);
        finish("a", 1, FencedWriteOutcome.DONE);
        assertViolation("nobody added it");
    }

    @Test
    void check_deadLetterBeforeItsLastAttempt_isInvalid() {
        add("a", Outcome.OK);
        dead.add(new DeadLetter("a", 2));
        assertViolation("an item has 3 attempts: DeadLetter");
    }

    @Test
    void check_attemptAfterTheLast_isInvalid() {
        fail("good", 4);
        assertViolation("an item has 3 attempts: HandlerAttempt");
    }

    @Test
    void check_attemptThatIsNotCounted_isInvalid() {
        fail("good", 1);
        assertViolation("made twice");
    }

    @Test
    void check_refusedButInTheLog_isInvalid() {
        add("a", Outcome.OK);
        finish("a", 1, FencedWriteOutcome.REFUSED);
        assertViolation("the log says otherwise");
    }

    @Test
    void check_finishedButNotInTheLog_isInvalid() {
        attempts.add(new HandlerAttempt("good", 3, "other", FencedWriteOutcome.DONE));
        assertViolation("the log says otherwise");
    }

    @Test
    void check_handlersNeverSeeALastAttempt_isUnknown() {
        attempts.remove(attempts.size() - 1);
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
