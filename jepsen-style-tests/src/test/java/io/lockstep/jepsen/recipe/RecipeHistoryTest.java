package io.lockstep.jepsen.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RecipeHistoryTest {
    private static final EventLog LOG = new EventLog(
            List.of(
                    new EventLog.Change(2, "rw.marks", new KeyVersion("rw.marks", "h.0", 2, 2, 1)),
                    new EventLog.Change(3, "done/a", new KeyVersion("done/a", "w", 3, 3, 1))),
            3);

    private static RecipeHistory history(String... surprises) {
        return new RecipeHistory(
                List.of(new LockOrPermitHold(
                        "rw",
                        "h",
                        1,
                        2,
                        2,
                        5,
                        9,
                        List.of(new LockOrPermitHold.FencedWrite("h.0", FencedWriteOutcome.DONE, 7)))),
                1,
                List.of(new BarrierVisit(0, 1, 2, 3, 4, 5, 6)),
                List.of(new CounterCall(3, 1, 2, Outcome.OK, 3)),
                "done/",
                List.of(new EnqueueAttempt("a", 1, 2, Outcome.OK)),
                List.of(new DequeueAttempt("a", "w", 3, 4, 5, 6, false, FencedWriteOutcome.DONE)),
                true,
                List.of(surprises));
    }

    @Test
    void check_aRightHistoryOfEachRecipe_isValid() {
        assertThat(history().check(LOG, ttl -> ttl)).hasSize(6).allMatch(result -> result.verdict() == Verdict.VALID);
    }

    @Test
    void check_somethingElseThanAFailedCall_isInvalid() {
        assertThat(history("a user failed unexpectedly").check(LOG, ttl -> ttl))
                .filteredOn(result -> result.verdict() == Verdict.INVALID)
                .extracting(CheckResult::checker)
                .containsExactly("recipes");
    }

    /** A run saves this history as JSON, so that it can be checked again. */
    @Test
    void json_readAgain_isTheSame() {
        Gson gson = new Gson();
        assertThat(gson.toJson(history("a"))).as("the name in older histories").contains("\"what\":");
        assertThat(gson.fromJson(gson.toJson(history("a")), RecipeHistory.class))
                .isEqualTo(history("a"));
    }
}
