package io.lockstep.node.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaderSilenceTest {
    private final LeaderSilence silence = new LeaderSilence(1_000, 0);

    @Test
    void silence_afterTheLastMessage_isNoticedAfterExactlyOneTimeout() {
        assertThat(noticedAt(1_730, 0)).isEqualTo(2_730);
    }

    @Test
    void silence_whileCpuTimeWasLost_mayLastLonger() {
        assertThat(noticedAt(1_730, 400)).isEqualTo(3_130);
    }

    @Test
    void silence_duringAPauseOfThisMember_doesNotCount() {
        assertThat(silence.check(9_000, 1_000, 9_000)).isFalse();
        assertThat(noticedAt(0, 0)).isEqualTo(10_000);
    }

    private long noticedAt(long lastMessage, long extension) {
        long now;
        do {
            now = silence.dueNanos();
        } while (!silence.check(Math.max(0, now - lastMessage), 1_000 + extension, now));
        return now;
    }
}
