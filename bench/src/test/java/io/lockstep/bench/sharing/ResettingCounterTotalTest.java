package io.lockstep.bench.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ResettingCounterTotalTest {
    @Test
    void counterThatRestarts_keepsWhatItHadCounted() {
        ResettingCounterTotal bytes = new ResettingCounterTotal();

        List.of(0L, 70L, 200L, 0L, 200L, 5L, 130L).forEach(bytes::sample);

        assertThat(bytes.total()).isEqualTo(330);
    }
}
