package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.transport.FailureDetector.Demand;
import io.lockstep.node.raft.transport.FailureDetector.Verdict;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private final FailureDetector detector = new FailureDetector(8, 0);
    private long now;

    /** Returns the verdicts of so many silent ticks, with a dot for waiting. */
    private String silence(int ticks, Demand demand) {
        StringBuilder verdicts = new StringBuilder();
        for (int i = 0; i < ticks; i++) {
            Verdict verdict = detector.check(++now, false, demand);
            verdicts.append(verdict == Verdict.WAIT ? "." : verdict);
        }
        return verdicts.toString();
    }

    @Test
    void idleConnection_isLeftAlone_andThenGetsTheWholeTimeout() {
        assertThat(silence(20, Demand.NONE)).matches("\\.+");
        assertThat(silence(9, Demand.NORMAL)).isEqualTo("PING.......DEAD");
    }

    @Test
    void vote_onAnIdleConnection_waitsHalfTheTimeout() {
        silence(20, Demand.NONE);
        assertThat(silence(5, Demand.URGENT)).isEqualTo("PING...DEAD");
    }

    @Test
    void heartbeats_thatStop_waitTheWholeTimeout() {
        assertThat(silence(8, Demand.URGENT)).isEqualTo(".PING.....DEAD");
    }

    @Test
    void ping_outlastsTheRequestThatCausedIt() {
        assertThat(silence(2, Demand.NORMAL) + silence(8, Demand.NONE)).isEqualTo(".PING.......DEAD");
    }

    @Test
    void peer_thatAnswersOnlyPings_isNeverDead() {
        for (int round = 0; round < 3; round++) {
            assertThat(silence(7, Demand.URGENT)).isEqualTo(".PING.....");
            assertThat(detector.check(++now, true, Demand.URGENT)).isEqualTo(Verdict.WAIT);
        }
    }
}
