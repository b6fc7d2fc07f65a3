package io.lockstep.jepsen.recipe.numbered;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class NumberedWriteHistoryTest {
    private static final List<NumberedWriteRecord> TWO = List.of(sent(1, Outcome.OK, "0"), sent(2, Outcome.OK, "1"));

    private static NumberedWriteRecord sent(long number, Outcome outcome, String response) {
        return new NumberedWriteRecord("u", number, outcome, response, 0);
    }

    private static List<String> problems(List<NumberedWriteRecord> sent, long... sums) {
        List<EventLog.Change> changes = new ArrayList<>();
        for (long sum : sums) {
            int revision = changes.size() + 2;
            changes.add(new EventLog.Change(
                    revision, "u/sum", new KeyVersion("u/sum", Long.toString(sum), 2, revision, revision - 1)));
        }
        return new NumberedWriteHistory(sent, false, 0, List.of())
                .check(new EventLog(changes, sums.length + 1), (from, to) -> to - from)
                .problems();
    }

    @Test
    void write_savedByAnEarlierRelease_hasItsResponse() {
        assertThat(new Gson()
                        .fromJson("{\"answer\": \"7\"}", NumberedWriteRecord.class)
                        .response())
                .isEqualTo("7");
    }

    @Test
    void writes_onceAndInOrder_areValid() {
        assertThat(problems(TWO, 1, 3)).isEmpty();
    }

    @Test
    void writes_repeatedLostOrSwapped_areFound() {
        assertThat(problems(TWO, 1, 3, 5)).anyMatch(problem -> problem.startsWith("W1"));
        assertThat(problems(TWO, 1)).anyMatch(problem -> problem.startsWith("W2"));
        assertThat(problems(TWO, 2, 3)).anyMatch(problem -> problem.startsWith("W4"));
    }

    @Test
    void outcome_wronglyFailedOrNeedlesslyUnknown_isFound() {
        assertThat(problems(List.of(sent(1, Outcome.FAIL, "no leader")), 1))
                .anyMatch(problem -> problem.startsWith("W2"));
        assertThat(problems(List.of(sent(1, Outcome.UNKNOWN, "lost")), 1))
                .anyMatch(problem -> problem.startsWith("W3"));
    }
}
