package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class VerdictTest {
    @Test
    void and_twoParts_theWorseCounts() {
        assertThat(Verdict.VALID.and(Verdict.UNKNOWN)).isEqualTo(Verdict.UNKNOWN);
        assertThat(Verdict.INVALID.and(Verdict.UNKNOWN)).isEqualTo(Verdict.INVALID);
    }
}
