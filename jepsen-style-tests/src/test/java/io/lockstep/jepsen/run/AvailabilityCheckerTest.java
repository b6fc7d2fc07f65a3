package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class AvailabilityCheckerTest {
    private static final String OUTAGE = "only nodes [] acknowledged a write within 60 s";

    private static FaultRecord recovered(FaultKind kind, String outage) {
        return new FaultRecord(kind, List.of(1), 0, 1, 0, true, "nodes [1]", outage);
    }

    @Test
    void outage_duringAFaultOfOneDisk_isInvalidAlthoughTheClusterRecovers() {
        for (FaultKind kind : List.of(FaultKind.DISK_HUNG, FaultKind.DISK_CRAWLS, FaultKind.DISK_FROZEN)) {
            CheckResult result =
                    AvailabilityChecker.check(List.of(recovered(FaultKind.KILL_ONE, ""), recovered(kind, OUTAGE)));

            assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
            assertThat(result.problems())
                    .containsExactly("no service during " + kind.label() + ", nodes [1]: " + OUTAGE);
        }
    }

    @Test
    void outage_onlyWithoutAMajority_isValid() {
        CheckResult result = AvailabilityChecker.check(
                List.of(recovered(FaultKind.DISK_HUNG, ""), recovered(FaultKind.KILL_MAJORITY, OUTAGE)));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
    }
}
