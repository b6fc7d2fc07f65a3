package io.lockstep.jepsen.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class CounterExactlyOnceCheckerTest {
    private final List<CounterCall> additions = new ArrayList<>();
    private long nanos;

    /** The recorded calls never overlap in time. */
    private void call(long amount, Outcome outcome, long total) {
        additions.add(new CounterCall(amount, nanos, nanos + 5, outcome, total));
        nanos += 10;
    }

    private List<String> problems() {
        return CounterExactlyOnceChecker.check(additions).stream()
                .flatMap(result -> result.problems().stream())
                .toList();
    }

    @Test
    void check_eachOnce_isValid() {
        call(3, Outcome.OK, 3);
        call(4, Outcome.OK, 7);
        call(5, Outcome.FAIL, 0);
        call(0, Outcome.OK, 7);
        assertThat(problems()).isEmpty();
    }

    @Test
    void check_oneMadeTwice_isInvalid() {
        call(3, Outcome.OK, 6);
        call(0, Outcome.OK, 6);
        assertThat(problems()).anyMatch(problem -> problem.startsWith("3 was added for which nobody got a response"));
    }

    @Test
    void check_lastOneMadeTwiceAfterItsResponse_isInvalid() {
        call(3, Outcome.OK, 3);
        call(0, Outcome.OK, 6);
        assertThat(problems()).anyMatch(problem -> problem.startsWith("3 was added for which nobody got a response"));
    }

    @Test
    void check_oneLost_isInvalid() {
        call(3, Outcome.OK, 3);
        call(4, Outcome.OK, 4);
        call(0, Outcome.OK, 4);
        assertThat(problems()).anyMatch(problem -> problem.startsWith("+4 made it 4, but another one"));
    }

    @Test
    void check_unknownOne_mayHaveBeenMadeOrNot() {
        call(3, Outcome.UNKNOWN, 0);
        call(4, Outcome.OK, 4);
        call(0, Outcome.OK, 4);
        assertThat(problems()).isEmpty();
        additions.subList(1, 3).clear();
        call(4, Outcome.OK, 7);
        call(0, Outcome.OK, 7);
        assertThat(problems()).isEmpty();
        call(0, Outcome.OK, 10);
        assertThat(problems()).isNotEmpty();
    }
}
