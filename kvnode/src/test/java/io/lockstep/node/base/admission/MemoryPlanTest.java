package io.lockstep.node.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
    @ParameterizedTest
    @CsvSource({"400, 192, raise it to 512 MiB", "4096, 128, set -Xmx192m", "512, 448, that is 726 MiB"})
    void plan_thatDoesNotFit_warns(long limit, long heap, String advice) {
        assertThat(new MemoryPlan(limit << 20, heap << 20, 64 << 20, 64 << 20)
                        .warning(0)
                        .orElseThrow())
                .contains(advice);
    }

    @Test
    void fullPlan_shrinksNothing() {
        assertThat(MemoryPlan.FULL.warning(64 << 20)).isEmpty();
        assertThat(MemoryPlan.FULL.scaled(100)).isEqualTo(100);
        assertThat(MemoryPlan.FULL.processors(64)).isEqualTo(64);
        assertThat(MemoryPlan.FULL.budgetedHeapBytes())
                .isEqualTo(Runtime.getRuntime().maxMemory());
    }

    @Test
    void smallestPlan_hasSmallBudgetsAndFewThreads() {
        assertThat(MemoryPlan.SMALLEST.warning(8 << 20)).isEmpty();
        assertThat(MemoryPlan.SMALLEST.warning(32 << 20).orElseThrow()).contains("--max-request-bytes=8388608");
        assertThat(MemoryPlan.SMALLEST.reduced(100)).isEqualTo(25);
        assertThat(MemoryPlan.SMALLEST.processors(64)).isEqualTo(2);
    }
}
