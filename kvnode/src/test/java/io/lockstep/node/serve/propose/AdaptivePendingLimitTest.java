package io.lockstep.node.serve.propose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptivePendingLimitTest {
    private static final int MAX = 16_384;

    private final AdaptivePendingLimit limit = new AdaptivePendingLimit(MAX, 0);
    private AdaptivePendingLimit.Results results = AdaptivePendingLimit.Results.NONE;
    private long delayed;
    private long delayNanos;
    private long nowNanos;
    private int resultsPerWindow = MAX;

    private void windows(int count, long waitedNanos, boolean delaying) {
        for (int i = 0; i < count; i++) {
            nowNanos += AdaptivePendingLimit.WINDOW_NANOS;
            delayed += delaying ? 1 : 0;
            results = results.plus(resultsPerWindow, resultsPerWindow * waitedNanos);
            limit.onTick(results, delayed, delayNanos, nowNanos);
        }
    }

    @Test
    void limit_resultsTakeTooLong_shrinksToTheLeast() {
        int before = limit.limit();
        windows(1, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        assertThat(limit.limit()).isLessThan(before);
        windows(50, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        assertThat(limit.limit()).isEqualTo(AdaptivePendingLimit.MIN);
    }

    @Test
    void limit_quickResultsWhileCallsWait_growsToTheMost() {
        windows(50, AdaptivePendingLimit.TARGET_NANOS / 10, true);
        assertThat(limit.limit()).isEqualTo(MAX);
    }

    @Test
    void limit_quickResultsAndNothingWaits_staysAsItIs() {
        int before = limit.limit();
        windows(50, AdaptivePendingLimit.TARGET_NANOS / 10, false);
        assertThat(limit.limit()).isEqualTo(before);
    }

    @Test
    void limit_fewQuickResultsWhileCallsWait_growsOnlyAsFarAsTheThroughputAllows() {
        resultsPerWindow = 20;
        windows(50, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        windows(50, AdaptivePendingLimit.TARGET_NANOS / 10, true);
        assertThat(limit.limit()).isBetween(90, 100);
    }

    @Test
    void limit_withoutResults_staysAsItIs() {
        int before = limit.limit();
        for (int i = 0; i < 50; i++) {
            nowNanos += AdaptivePendingLimit.WINDOW_NANOS;
            delayed++;
            limit.onTick(results, delayed, delayNanos, nowNanos);
        }
        assertThat(limit.limit()).isEqualTo(before);
    }

    @Test
    void limit_slowDisksExplainTheWait_staysAsItIs() {
        int before = limit.limit();
        delayNanos = 2 * AdaptivePendingLimit.TARGET_NANOS;
        windows(50, delayNanos, false);
        assertThat(limit.limit()).isEqualTo(before);
    }

    @Test
    void limit_fellBeforeTheSlowDisksWereMeasured_risesAtOnceAndStays() {
        windows(50, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        delayNanos = 1_800_000_000;
        windows(1, 2_700_000_000L, true);
        assertThat(limit.limit()).isEqualTo(640);
        windows(50, 2 * delayNanos, true);
        assertThat(limit.limit()).isEqualTo(640);
    }

    @Test
    void limit_slowPhaseIsOver_recoversUnderLightLoad() {
        int before = limit.limit();
        windows(50, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        windows(15, AdaptivePendingLimit.TARGET_NANOS / 10, false);
        assertThat(limit.limit()).isEqualTo(before);
    }

    @Test
    void limit_slowLeaderHandsOver_recoversAtOnce() {
        int before = limit.limit();
        limit.onTerm(1);
        windows(50, 2 * AdaptivePendingLimit.TARGET_NANOS, true);
        limit.onTerm(1);
        assertThat(limit.limit()).isEqualTo(AdaptivePendingLimit.MIN);
        limit.onTerm(2);
        assertThat(limit.limit()).isEqualTo(before);
    }
}
