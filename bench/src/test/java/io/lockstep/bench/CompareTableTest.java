package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.load.LoadResult;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class CompareTableTest {
    private static List<Comparison.Pair> pairs(double generatorCores, int... rates) {
        return IntStream.of(rates)
                .mapToObj(rate -> new Comparison.Pair(run("lockstep", rate, generatorCores), run("etcd", 100, 0.1)))
                .toList();
    }

    private static Comparison.Run run(String system, int rate, double generatorCores) {
        LoadResult.Latency latency = new LoadResult.Latency(1, 1, 1, 1, 1, 1);
        LoadResult load =
                new LoadResult("get", 64, 0, 3, 2, 2L * rate, rate, latency, Map.of(), null, 2 * generatorCores);
        return new Comparison.Run(system, List.of(new Comparison.Measured(load, 1, 1, 1, 1, 0)));
    }

    @Test
    void table_fromFivePairsOn_hasIntervals() {
        assertThat(CompareTable.of(pairs(0.1, 210, 180, 200, 250, 190), null).toString())
                .contains("200/100", "2.00 (1.80 to 2.50)");
        assertThat(CompareTable.of(pairs(0.1, 210, 180, 250, 190), null).toString())
                .contains("2.00")
                .doesNotContain(" to ");
    }

    @Test
    void generator_thatFillsItsThreadOrAThirdOfTheMachine_isNamedAsTheLimit() {
        assertThat(CompareTable.generatorLimits(pairs(0.7, 200), 2))
                .containsExactly(
                        "get, 64 clients, lockstep: the generator was the limit (0.70 of 2 cores), so the system can do more");
        assertThat(CompareTable.generatorLimits(pairs(0.7, 200), 16)).isEmpty();
        assertThat(CompareTable.generatorLimits(pairs(0.9, 200), 16)).hasSize(1);
    }
}
