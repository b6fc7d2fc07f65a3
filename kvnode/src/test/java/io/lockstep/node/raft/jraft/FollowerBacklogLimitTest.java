package io.lockstep.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerBacklogLimitTest {
    @ParameterizedTest
    @CsvSource({"100, 0, true, false", "101, 0, true, true", "60, 60, false, true", "500, 0, false, false"})
    void entries_areRefusedOnlyWhileTheBacklogCanShrink(long logged, long queued, boolean applying, boolean refused) {
        assertThat(new FollowerBacklogLimit(100, () -> logged, () -> applying).isReached(queued))
                .isEqualTo(refused);
    }
}
