package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ViolationCollectorTest {
    @Test
    void result_moreThanAreKept_countsTheRest() {
        ViolationCollector violations = new ViolationCollector();
        for (int i = 0; i < ViolationCollector.MAX_KEPT; i++) {
            violations.violation("violation");
            violations.inconclusive("doubt");
        }
        assertThat(violations.result("checker", "summary").problems()).hasSize(2 * ViolationCollector.MAX_KEPT);
        violations.violation("violation");
        violations.inconclusive("doubt");
        assertThat(violations.result("checker", "summary").problems())
                .hasSize(2 * ViolationCollector.MAX_KEPT + 2)
                .contains("and 1 more violations", "and 1 more doubts");
    }
}
