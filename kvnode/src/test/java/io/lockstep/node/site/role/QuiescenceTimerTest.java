package io.lockstep.node.site.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuiescenceTimerTest {
    private static final long QUIET = QuiescenceTimer.QUIET_NANOS;

    private final QuiescenceTimer quiescence = new QuiescenceTimer();

    @Test
    void revision_foundAgainAfterTheTime_standsStill() {
        assertThat(quiescence.isQuiescent(7, 0, 10)).isFalse();
        assertThat(quiescence.isQuiescent(7, QUIET + 9, QUIET + 30))
                .as("asked too early, whenever the answer came")
                .isFalse();
        assertThat(quiescence.isQuiescent(7, QUIET + 10, QUIET + 11)).isTrue();
    }

    @Test
    void revision_thatMoves_startsTheTimeAgain() {
        assertThat(quiescence.isQuiescent(7, 0, 10)).isFalse();
        assertThat(quiescence.isQuiescent(8, QUIET, QUIET + 20)).isFalse();
        assertThat(quiescence.isQuiescent(8, QUIET + 30, QUIET + 40)).isFalse();
        assertThat(quiescence.millis(QUIET + 20 + 5_000_000)).isEqualTo(5);
    }
}
