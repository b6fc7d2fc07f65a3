package io.lockstep.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class MinMedianMaxTest {
    @Test
    void median_ofOddAndEvenNumbers_isTheMiddle() {
        assertThat(MinMedianMax.of(List.of(3.0, 1.0, 2.0))).isEqualTo(new MinMedianMax(1, 2, 3));
        assertThat(MinMedianMax.of(List.of(4.0, 1.0, 2.0, 3.0))).isEqualTo(new MinMedianMax(1, 2.5, 4));
        assertThat(MinMedianMax.of(List.of(1.5))).isEqualTo(new MinMedianMax(1.5, 1.5, 1.5));
    }
}
