package io.lockstep.node.base.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.position.ClockSkewDetector.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClockSkewDetectorTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final ClockSkewDetector detector = new ClockSkewDetector();

    private Finding judge(long seconds, long wrongMillis, long stampMillis, Long... aheadOfOthers) {
        return detector.evaluate(new ClockSkewDetector.Reading(
                seconds * 1_000_000_000, NOW + seconds * 1000 + wrongMillis, stampMillis, List.of(aheadOfOthers)));
    }

    @Test
    void oneWrongClock_ofThree_isReportedOnlyByItsMember_andOnlyWhileItIsWrong() {
        assertThat(judge(0, 0, NOW + HOUR, -HOUR, 3L)).isEqualTo(Finding.NONE);
        assertThat(judge(5, -HOUR, NOW, -HOUR, -HOUR).warning()).contains("60 minutes behind the other members'");
        assertThat(judge(10, 0, NOW, 1500L, 1900L)).isEqualTo(new Finding(1500, ""));
    }

    @Test
    void twoClocks_thatDiffer_areBothReported() {
        assertThat(judge(0, 0, 0, 3000L).warning()).contains("3 s ahead of");
        assertThat(judge(5, 0, 0, -3000L).warning()).contains("3 s behind");
    }

    @Test
    void stampInTheFuture_isReportedForAWhile_butAnOldOneNever() {
        assertThat(judge(0, 0, NOW - 999 * HOUR)).isEqualTo(Finding.NONE);
        assertThat(judge(5, 0, NOW + 365 * 24 * HOUR).warning()).contains("365 days in the future");
        assertThat(judge(600, 0, NOW).warning()).isNotEmpty();
        assertThat(judge(605, 0, NOW)).isEqualTo(Finding.NONE);
    }

    @Test
    void jump_ofTheOnlyClock_isReported() {
        judge(0, 0, 0);

        assertThat(judge(5, 3 * HOUR, 0).warning()).contains("jump ahead by 3 hours");
    }

    @Test
    void slowResponse_provesNoDistance() {
        assertThat(ClockSkewDetector.ahead(1000, 5000, 9000)).isZero();
        assertThat(ClockSkewDetector.ahead(1000, 400, 9000)).isEqualTo(600);
        assertThat(ClockSkewDetector.ahead(1000, 9600, 9000)).isEqualTo(-600);
    }
}
