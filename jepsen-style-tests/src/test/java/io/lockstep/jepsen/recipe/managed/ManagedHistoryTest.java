package io.lockstep.jepsen.recipe.managed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Version;
import io.lockstep.jepsen.recipe.Added;
import io.lockstep.jepsen.recipe.Addition;
import io.lockstep.jepsen.recipe.Fenced;
import io.lockstep.jepsen.recipe.Hold;
import io.lockstep.jepsen.recipe.QueueUser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test starts with a right history of each recipe. */
final class ManagedHistoryTest {
    private final List<EventLog.Change> log = new ArrayList<>();
    private final List<Hold> holds = new ArrayList<>();
    private final List<Addition> increments = new ArrayList<>();
    private final List<Hold> terms = new ArrayList<>();
    private final List<String> silent = new ArrayList<>();
    private final List<String> surprises = new ArrayList<>();
    private int cuts = 1;

    @BeforeEach
    void work() {
        holds.add(new Hold("p/mutex", "t0", 1, 1, 1, 10, 20, List.of()));
        increments.add(new Addition(1, 11, 12, Outcome.OK, 1));
        term(
                "first",
                10,
                20,
                new Hold.Mark("first.0", Fenced.DONE, 15),
                new Hold.Mark("first.late", Fenced.UNKNOWN, 50));
        term("second", 30, 40, new Hold.Mark("second.0", Fenced.DONE, 35));
        term("never wrote", 41, 42);
        logged("latch.marks", "first.0");
        logged("latch.marks", "second.0");
        logged(UpdateUser.KEY, "3 u");
        logged(Producer.PRODUCED, "job");
    }

    private void term(String holder, long from, long to, Hold.Mark... marks) {
        terms.add(new Hold("p/latch", holder, 1, 1, Hold.UNKNOWN_REVISION, from, to, List.of(marks)));
    }

    private void logged(String key, String value) {
        long revision = log.size() + 2;
        log.add(new EventLog.Change(revision, "p/" + key, new Version("p/" + key, value, 2, revision, 1)));
    }

    private ManagedHistory history() {
        List<Attempt> attempts = List.of(1, 2, 3).stream()
                .map(number -> new Attempt("job", number, "run" + number, Fenced.REFUSED))
                .toList();
        return new ManagedHistory(
                "p/",
                new ManagedHistory.OfMutex(holds, increments),
                new ManagedHistory.OfLatch(terms, silent),
                new ManagedHistory.OfUpdate(
                        List.of(new Added("u", 1, 2, Outcome.OK)), List.of(new Addition(3, 1, 2, Outcome.OK, 3))),
                new ManagedHistory.OfQueue(
                        List.of(new Added("job", 1, 2, Outcome.OK)), attempts, List.of(new DeadLetter("job", 3)), true),
                new ManagedHistory.OfClients(cuts, 0, surprises));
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
        holds.add(new Hold("p/mutex", "t1", 1, 1, 2, 15, 25, List.of()));
        assertThat(objectors()).containsExactly("mutex holds");
    }

    @Test
    void check_lostIncrement_isInvalid() {
        increments.add(new Addition(1, 11, 12, Outcome.OK, 1));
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
        logged(Producer.PRODUCED, "job");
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
        assertThat(gson.fromJson(gson.toJson(history()), ManagedHistory.class)).isEqualTo(history());
    }
}
