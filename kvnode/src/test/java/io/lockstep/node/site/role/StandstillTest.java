package io.lockstep.node.site.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StandstillTest {
    private static final long QUIET = Standstill.QUIET_NANOS;

    private final Standstill standstill = new Standstill();

    @Test
    void revision_foundAgainAfterTheTime_standsStill() {
        assertThat(standstill.isOver(7, 0, 10)).isFalse();
        assertThat(standstill.isOver(7, QUIET + 9, QUIET + 30))
                .as("asked too early, whenever the answer came")
                .isFalse();
        assertThat(standstill.isOver(7, QUIET + 10, QUIET + 11)).isTrue();
    }

    @Test
    void revision_thatMoves_startsTheTimeAgain() {
        assertThat(standstill.isOver(7, 0, 10)).isFalse();
        assertThat(standstill.isOver(8, QUIET, QUIET + 20)).isFalse();
        assertThat(standstill.isOver(8, QUIET + 30, QUIET + 40)).isFalse();
        assertThat(standstill.millis(QUIET + 20 + 5_000_000)).isEqualTo(5);
    }
}
