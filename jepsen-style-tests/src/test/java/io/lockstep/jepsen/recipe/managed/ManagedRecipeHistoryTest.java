package io.lockstep.jepsen.recipe.managed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.CounterCall;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import io.lockstep.jepsen.recipe.LockOrPermitHold;
import io.lockstep.jepsen.recipe.QueueUser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test starts with a right history of each recipe. */
@Tag("full")
final class ManagedRecipeHistoryTest {
    private final List<EventLog.Change> log = new ArrayList<>();
    private final List<LockOrPermitHold> holds = new ArrayList<>();
    private final List<CounterCall> increments = new ArrayList<>();
    private final List<LockOrPermitHold> terms = new ArrayList<>();
    private final List<String> silent = new ArrayList<>();
    private final List<String> surprises = new ArrayList<>();
    private int cuts = 1;

    @BeforeEach
    void work() {
        holds.add(new LockOrPermitHold("p/mutex", "t0", 1, 1, 1, 10, 20, List.of()));
        increments.add(new CounterCall(1, 11, 12, Outcome.OK, 1));
        term(
                "first",
                10,
                20,
                new LockOrPermitHold.FencedWrite("first.0", FencedWriteOutcome.DONE, 15),
                new LockOrPermitHold.FencedWrite("first.late", FencedWriteOutcome.UNKNOWN, 50));
        term("second", 30, 40, new LockOrPermitHold.FencedWrite("second.0", FencedWriteOutcome.DONE, 35));
        term("never wrote", 41, 42);
        logged("latch.marks", "first.0");
        logged("latch.marks", "second.0");
        logged(UpdateUser.KEY, "3 u");
        logged(QueueProducer.PRODUCED, "job");
    }

    private void term(String holder, long from, long to, LockOrPermitHold.FencedWrite... marks) {
        terms.add(new LockOrPermitHold(
                "p/latch", holder, 1, 1, LockOrPermitHold.UNKNOWN_REVISION, from, to, List.of(marks)));
    }

    private void logged(String key, String value) {
        long revision = log.size() + 2;
        log.add(new EventLog.Change(revision, "p/" + key, new KeyVersion("p/" + key, value, 2, revision, 1)));
    }

    private ManagedRecipeHistory history() {
        List<HandlerAttempt> attempts = List.of(1, 2, 3).stream()
                .map(number -> new HandlerAttempt("job", number, "run" + number, FencedWriteOutcome.REFUSED))
                .toList();
        return new ManagedRecipeHistory(
                "p/",
                new ManagedRecipeHistory.OfMutex(holds, increments),
                new ManagedRecipeHistory.OfLatch(terms, silent),
                new ManagedRecipeHistory.OfUpdate(
                        List.of(new EnqueueAttempt("u", 1, 2, Outcome.OK)),
                        List.of(new CounterCall(3, 1, 2, Outcome.OK, 3))),
                new ManagedRecipeHistory.OfQueue(
                        List.of(new EnqueueAttempt("job", 1, 2, Outcome.OK)),
                        attempts,
                        List.of(new DeadLetter("job", 3)),
                        true),
                new ManagedRecipeHistory.OfClients(cuts, 0, surprises));
    }

    /** Returns the checkers that do not find the history valid. */
    private List<String> objectors() {
        return history().check(new EventLog(log, log.size() + 1), ttl -> ttl).stream()
                .filter(result -> result.verdict() != Verdict.VALID)
                .map(CheckResult::checker)
                .toList();
    }

    @Test
    void check_aRightHistoryOfEachRecipe_isValid() {
        assertThat(objectors()).isEmpty();
    }

    @Test
    void check_twoThreadsInTheMutex_isInvalid() {
        holds.add(new LockOrPermitHold("p/mutex", "t1", 1, 1, 2, 15, 25, List.of()));
        assertThat(objectors()).containsExactly("mutex holds");
    }

    @Test
    void check_lostIncrement_isInvalid() {
        increments.add(new CounterCall(1, 11, 12, Outcome.OK, 1));
        assertThat(objectors()).containsExactly("mutex additions");
    }

    @Test
    void check_twoLeadersAtOnce_isInvalid() {
        term("third", 35, 36);
        assertThat(objectors()).containsExactly("latch holds");
    }

    @Test
    void check_writeOfALeaderAfterThatOfItsSuccessor_isInvalid() {
        logged("latch.marks", "first.late");
        assertThat(objectors()).containsExactly("latch holds");
    }

    @Test
    void check_latchThatNeverLeadsAgain_isInvalid() {
        silent.add("c1.latch");
        assertThat(objectors()).containsExactly("latch returns");
    }

    @Test
    void check_updateAppliedTwice_isInvalid() {
        logged(UpdateUser.KEY, "6 u");
        assertThat(objectors()).containsExactly("update");
    }

    @Test
    void check_transactionAppliedTwice_isInvalid() {
        logged(QueueProducer.PRODUCED, "job");
        assertThat(objectors()).containsExactly("commitOnce");
    }

    @Test
    void check_deadLetterThatWasFinished_isInvalid() {
        logged(QueueUser.FINISHED + "job", "somebody");
        assertThat(objectors()).containsExactly("worker");
    }

    @Test
    void check_userThatDied_isInvalid() {
        surprises.add("MutexUser got a surprise");
        assertThat(objectors()).containsExactly("clients");
    }

    @Test
    void check_nobodyCutOff_provesNothing() {
        cuts = 0;
        assertThat(objectors()).containsExactly("clients");
    }

    /** A run saves this history as JSON, so that it can be checked again. */
    @Test
    void json_readAgain_isTheSame() {
        Gson gson = new Gson();
        assertThat(gson.fromJson(gson.toJson(history()), ManagedRecipeHistory.class))
                .isEqualTo(history());
    }
}
