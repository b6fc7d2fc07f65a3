package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.RevisionOrderChecker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class TextReportTest {
    @Test
    void verdicts_certificate_keepsItsNameAndSaysWhatItChecks() {
        CheckResult result = RevisionOrderChecker.check(List.of(), new EventLog(List.of(), 1), 0);

        assertThat(TextReport.verdicts(List.of(result)))
                .containsPattern("(?m)^certificate +VALID +linearizability in the order of revisions: 0 operations");
    }

    @Test
    void verdicts_effectsWithNothingToCheck_sayWhichRunsHaveSome() {
        CheckResult result = ScenarioCoverageChecker.check(
                List.of(), List.of(), new ScenarioCoverageChecker.Counters(Map.of(), 0, 0));

        assertThat(TextReport.verdicts(List.of(result))).contains("nothing to check: it needs -n stops, -w ack");
    }
}
