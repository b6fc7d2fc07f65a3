package io.lockstep.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RoundResultsTest {
    @Test
    void inTurn_ofThreeSides_startsEachRoundWithTheNext() throws Exception {
        List<String> order = new ArrayList<>();
        List<RoundResults<String>> all = RoundResults.inTurn(2, List.of("a", "b", "c"), (side, round) -> {
            order.add(side);
            return side + round;
        });
        assertThat(order).containsExactly("a", "b", "c", "b", "c", "a");
        assertThat(all.get(0).results()).containsExactly("a1", "a2");
    }

    @Test
    void ratioTo_anotherSide_dividesRoundByRound() {
        RoundResults<Integer> base = new RoundResults<>(List.of(1, 10, 2));
        assertThat(new RoundResults<>(List.of(4, 10, 6)).ratioTo(base, each -> each))
                .isEqualTo(new MinMedianMax(1, 3, 4));
    }
}
