package io.lockstep.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PairedRatioTest {
    /** The machine's speed differs by a factor of four between pairs, and by a tenth within one. */
    private static PairedRatio onAnUnsteadyMachine(double trueRatio, long seed) {
        Random random = new Random(seed);
        List<RoundResults<Double>> sides =
                List.of(new RoundResults<>(new ArrayList<>()), new RoundResults<>(new ArrayList<>()));
        for (int pair = 0; pair < 40; pair++) {
            double speed = random.nextDouble(120, 480);
            sides.get(0).results().add(trueRatio * speed * random.nextDouble(0.9, 1.1));
            sides.get(1).results().add(speed * random.nextDouble(0.9, 1.1));
        }
        return PairedRatio.ofEach("puts", sides, rate -> rate);
    }

    @Test
    void interval_onAnUnsteadyMachine_isNarrowAndNearlyAlwaysHoldsTheTrueRatio() {
        List<PairedRatio> runs = IntStream.range(0, 40)
                .mapToObj(seed -> onAnUnsteadyMachine(1.2, seed))
                .toList();

        assertThat(runs).allMatch(run -> run.to() - run.from() < 0.15);
        assertThat(runs).filteredOn(run -> run.from() <= 1.2 && 1.2 <= run.to()).hasSizeGreaterThan(34);
    }

    @Test
    void stolenTime_aboveATenth_asksForAnotherRun() {
        CpuStealTime start = CpuStealTime.parse("cpu  100 0 100 800 0 0 0 0 7 0");

        assertThat(CpuStealTime.parse("cpu  150 0 120 825 0 0 0 5 9 0").since(start))
                .isEqualTo("the host stole 5 % of the CPU time");
        assertThat(CpuStealTime.parse("cpu  150 0 120 810 0 0 0 20 9 0").since(start))
                .endsWith("20 % of the CPU time: repeat the run");
    }
}
