package io.lockstep.jepsen.recipe.managed;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class ExactlyOnceCheckerTest {
    private static final EnqueueAttempt GOOD = new EnqueueAttempt("good", 1, 2, Outcome.OK);

    @ParameterizedTest
    @CsvSource({
        "OK, 0, INVALID",
        "OK, 1, VALID",
        "OK, 2, INVALID",
        "FAIL, 0, VALID",
        "FAIL, 1, INVALID",
        "UNKNOWN, 0, VALID",
        "UNKNOWN, 1, VALID",
        "UNKNOWN, 2, INVALID"
    })
    void check_callThatWasAppliedSoOften_isJudgedByItsOutcome(Outcome outcome, int times, Verdict verdict) {
        List<String> applied = new ArrayList<>(Collections.nCopies(times, "a"));
        applied.add("good");

        CheckResult result =
                ExactlyOnceChecker.check("update", List.of(GOOD, new EnqueueAttempt("a", 3, 4, outcome)), applied);

        assertThat(result.verdict()).isEqualTo(verdict);
    }

    @Test
    void check_appliedWithoutACall_isInvalid() {
        assertThat(ExactlyOnceChecker.check("update", List.of(GOOD), List.of("good", "b"))
                        .problems())
                .containsExactly("b was applied, but no such call returned");
    }

    @Test
    void check_nothingAcknowledged_isUnknown() {
        assertThat(ExactlyOnceChecker.check("update", List.of(), List.of()).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }
}
