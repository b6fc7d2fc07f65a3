package io.lockstep.node.raft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.RaftConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CongestionRuleTest {
    private final CongestionRule rule =
            new CongestionRule(new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofSeconds(1)), 0);
    private long nowNanos;

    @Test
    void peer_thatFallsSilentUnderLoad_isNotCongested() {
        assertThat(after(10, this::heartbeatAndData)).isFalse();
        assertThat(after(1, () -> {})).isFalse();
    }

    @Test
    void data_withoutHeartbeats_isCongestion_untilItHasStoppedForThreeSeconds() {
        heartbeatAndData();

        assertThat(after(1, this::data)).isTrue();
        assertThat(after(2, () -> {})).isTrue();
        assertThat(after(1, () -> {})).isFalse();
    }

    @Test
    void congestion_ends_onceHeartbeatsHaveLongBeenOnTime() {
        heartbeatAndData();
        rule.onDelay(nowNanos);

        assertThat(after(14, this::heartbeatAndData)).isTrue();
        assertThat(after(1, this::heartbeatAndData)).isFalse();
    }

    @Test
    void pause_isForgotten_onceHeartbeatsAreOnTimeAgain() {
        heartbeatAndData();
        after(1, this::data);
        assertThat(after(2, this::heartbeatAndData)).isFalse();
    }

    @Test
    void heartbeats_thatAreLateRepeatedly_keepTheVerdictBetweenTheDelays() {
        for (int delay = 0; delay < 2; delay++) {
            after(2, this::heartbeatAndData);
            after(1, this::data);
        }
        assertThat(after(14, this::heartbeatAndData)).isTrue();
    }

    @Test
    void data_ofAFormerLeader_isNoCongestion() {
        heartbeatAndData();
        after(1, this::data);
        rule.onLeadershipEnded(nowNanos);
        rule.onData(nowNanos - 1);
        assertThat(rule.isCongested(nowNanos)).isFalse();
        assertThat(after(1, this::data)).isFalse();
    }

    @Test
    void link_betweenTwoFollowers_isNotCongested() {
        rule.onDelay(nowNanos);

        assertThat(after(1, this::data)).isFalse();
    }

    /** Runs the step ten times a second, and returns the verdict. */
    private boolean after(int seconds, Runnable step) {
        for (int i = 0; i < 10 * seconds; i++) {
            nowNanos += Duration.ofMillis(100).toNanos();
            step.run();
        }
        return rule.isCongested(nowNanos);
    }

    private void heartbeatAndData() {
        rule.onHeartbeat(nowNanos);
        data();
    }

    private void data() {
        rule.onData(nowNanos);
    }
}
