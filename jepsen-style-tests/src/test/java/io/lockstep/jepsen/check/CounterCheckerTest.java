package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CounterChecker.Use;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class CounterCheckerTest {
    private static TimedCall<Use> added(long amount, long invoked, long returned) {
        return new TimedCall<>(new CounterChecker.Add(amount), invoked, returned, "add " + amount);
    }

    /** Begins as the response to the 4 arrives, and has ended as the 16 is sent. */
    private static CheckResult checkRead(long value) {
        TimedCall<Use> read = new TimedCall<>(new CounterChecker.Read(value), 40, 50, "read");
        return CounterChecker.check(List.of(
                added(1, 0, 10),
                added(2, 5, 30),
                added(4, 20, 40),
                added(8, 25, TimedCall.OPEN),
                added(16, 50, 60),
                read));
    }

    @Test
    void check_readOfWhatWasAddedOrOnlyTried_isValid() {
        CheckResult valid = new CheckResult("counter", Verdict.VALID, "5 additions, 1 reads", List.of());
        assertThat(checkRead(3)).isEqualTo(valid);
        assertThat(checkRead(15)).isEqualTo(valid);
    }

    @Test
    void check_readOfLessOrMore_isInvalid() {
        assertThat(checkRead(2).problems()).containsExactly("2 was read, not 3 to 15: read");
        assertThat(checkRead(16).problems()).containsExactly("16 was read, not 3 to 15: read");
    }

    @Test
    void check_noRead_isUnknown() {
        assertThat(CounterChecker.check(List.of(added(1, 0, 10))).verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
