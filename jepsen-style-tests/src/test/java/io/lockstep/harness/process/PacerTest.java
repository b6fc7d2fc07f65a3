package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PacerTest {
    @Test
    void run_atARate_keepsTheScheduleAndIsNeverEarly() throws Exception {
        List<Long> due = new ArrayList<>();
        Pacer.run(100, 3, (number, dueNanos) -> {
            assertThat(System.nanoTime() - dueNanos).isNotNegative();
            due.add(dueNanos);
        });
        assertThat(due).containsExactly(due.get(0), due.get(0) + 10_000_000, due.get(0) + 20_000_000);
    }
}
