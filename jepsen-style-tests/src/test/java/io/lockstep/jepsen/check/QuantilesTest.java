package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class QuantilesTest {
    @Test
    void at_valuesInAnyOrder_isTheSmallestThatTheShareDoesNotExceed() {
        Quantiles quantiles =
                new Quantiles(IntStream.rangeClosed(1, 200).map(i -> 201 - i).asDoubleStream());
        assertThat(quantiles.count()).isEqualTo(200);
        assertThat(quantiles.at(0)).isEqualTo(1);
        assertThat(quantiles.at(0.5)).isEqualTo(100);
        assertThat(quantiles.at(0.99)).isEqualTo(198);
        assertThat(quantiles.at(0.991)).isEqualTo(199);
        assertThat(quantiles.at(1)).isEqualTo(200);
    }

    @Test
    void at_withoutValues_is0() {
        assertThat(new Quantiles(DoubleStream.empty()).at(0.5)).isZero();
    }
}
