package io.lockstep.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    @Test
    void timeout_afterFailedTerms_doublesUpToTheCap() {
        assertThat(IntStream.of(0, 1, 2, 3, 4, 64).map(failed -> ElectionBackoff.timeoutMillis(1_000, failed, 0)))
                .containsExactly(1_000, 2_000, 4_000, 8_000, 8_000, 8_000);
    }

    @Test
    void timeout_afterASlowWrite_allowsTheVotersAsMuchWithinTheCap() {
        assertThat(ElectionBackoff.timeoutMillis(1_000, 0, 600)).isEqualTo(1_600);
        assertThat(ElectionBackoff.timeoutMillis(1_000, 0, 600_000)).isEqualTo(8_000);
    }

    @Test
    void timeout_configuredAboveTheCap_stillDoublesOnce() {
        assertThat(ElectionBackoff.timeoutMillis(50_000, 0, 0)).isEqualTo(50_000);
        assertThat(ElectionBackoff.timeoutMillis(50_000, 9, 0)).isEqualTo(100_000);
    }
}
