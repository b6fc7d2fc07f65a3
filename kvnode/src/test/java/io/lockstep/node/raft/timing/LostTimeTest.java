package io.lockstep.node.raft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostTimeTest {
    private static final long MILLI = 1_000_000;

    private long periodNanos = LostTime.PERIOD_NANOS;
    private LostTime lost = LostTime.none(0);

    /** The process runs only at the beginning of each period, and its timers are a millisecond late. */
    private void run(int seconds, int millisInAPeriod) {
        long endNanos = lost.probedNanos() + seconds * 1_000L * MILLI;
        while (lost.dueNanos() < endNanos) {
            long phase = lost.dueNanos() % periodNanos;
            long stopped = phase < millisInAPeriod * MILLI ? 0 : periodNanos - phase;
            lost = lost.afterProbe(lost.dueNanos() + stopped + MILLI);
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 0, 0", "50, 0.35, 0.5", "25, 0.6, 0.75", "5, 0.75, 0.95"})
    void share_underALimit_isNearlyTheStoppedTime(int millisInAPeriod, double least, double most) {
        run(4, millisInAPeriod);
        assertThat(lost.share()).isBetween(least, most);
    }

    @Test
    void share_underALimitWithALongPeriod_showsToo() {
        periodNanos = 1_000 * MILLI;
        run(5, 500);
        assertThat(lost.share()).isBetween(0.35, 0.75);
    }

    @Test
    void longPause_extendsTimeoutsUpToACap_butIsNoLackOfCpu() {
        run(1, 100);
        assertThat(lost.nanos(lost.dueNanos() + 802 * MILLI)).isEqualTo(800 * MILLI);
        lost = lost.afterProbe(lost.dueNanos() + 60_000 * MILLI);
        assertThat(lost.nanos(lost.probedNanos())).isEqualTo(3_000 * MILLI);
        assertThat(100 * lost.share()).isLessThan(CpuPressure.SHORT_PERCENT);
    }

    @Test
    void limit_thatEnds_isForgotten_andProbesBecomeRare() {
        run(10, 5);
        run(6, 100);
        assertThat(lost.nanos(lost.probedNanos())).isLessThan(20 * MILLI);
        assertThat(lost.dueNanos() - lost.probedNanos()).isGreaterThan(100 * MILLI);
    }
}
