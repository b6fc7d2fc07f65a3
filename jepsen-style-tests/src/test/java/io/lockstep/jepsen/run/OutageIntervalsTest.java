package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.participant.CheckerTolerances.FaultInterval;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class OutageIntervalsTest {
    private static final long SECOND = 1_000_000_000;

    private static long[] writesAt(long... seconds) {
        return LongStream.of(seconds).map(second -> second * SECOND).toArray();
    }

    private static FaultInterval interval(long from, long to) {
        return new FaultInterval(from * SECOND, to * SECOND);
    }

    @Test
    void gapBetweenWrites_withoutAFault_countsOnlyIfItIsLong() {
        assertThat(OutageIntervals.of(List.of(), writesAt(0, 1, 2, 5, 6))).containsExactly(interval(2, 5));
    }

    @Test
    void gapsBetweenWrites_duringAFault_doNotCountTwice() {
        FaultRecord fault =
                new FaultRecord(FaultKind.KILL_ONE, List.of(1), 2 * SECOND, 7 * SECOND, 1_000, true, "", "");

        assertThat(OutageIntervals.of(List.of(fault), writesAt(0, 3, 6, 7, 8, 9)))
                .containsExactly(interval(0, 3), interval(3, 8));
    }
}
