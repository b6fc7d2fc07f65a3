package io.lockstep.jepsen.run;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.WritePause;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class WritePauseCheckerTest {
    private static Interval millis(long from, long to) {
        return new Interval(MILLISECONDS.toNanos(from), MILLISECONDS.toNanos(to));
    }

    @ParameterizedTest
    @CsvSource({"5000, 0, VALID", "5000, 5000, VALID", "5100, 0, INVALID", "5100, 1000, INVALID", "5100, 2000, UNKNOWN"
    })
    void pause_ofOneHealthyMember_isBounded(long pauseMillis, long starvedMillis, Verdict expected) {
        List<WritePause> pauses = List.of(
                new WritePause(FaultKind.FIREWALL_DROP_LEADER, 1, millis(0, 100), false),
                new WritePause(FaultKind.FIREWALL_DROP_LEADER, 2, millis(0, pauseMillis), false));

        CheckResult result = WritePauseChecker.check(pauses, new Intervals(List.of(millis(0, starvedMillis))), 0);

        assertThat(result.verdict()).isEqualTo(expected);
        assertThat(result.isOnlyTooBusy()).isEqualTo(expected == Verdict.UNKNOWN);
    }

    @Test
    void pause_afterTheCorrection_namesTheFaultAndTheMember() {
        WritePause pause = new WritePause(FaultKind.NAMES_SWAPPED, 3, millis(7_000, 22_000), true);

        assertThat(WritePauseChecker.check(List.of(pause), Intervals.NONE, 0).problems())
                .containsExactly(
                        "after names-swapped, from 7 s on: n3 acknowledged no write in 15.0 s; the limit is 5 s");
    }
}
