package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Certificate;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReportTest {
    @Test
    void verdicts_certificate_keepsItsNameAndSaysWhatItChecks() {
        CheckResult result = Certificate.check(List.of(), new EventLog(List.of(), 1), 0);

        assertThat(Report.verdicts(List.of(result)))
                .containsPattern("(?m)^certificate +VALID +linearizability in the order of revisions: 0 operations");
    }

    @Test
    void verdicts_effectsWithNothingToCheck_sayWhichRunsHaveSome() {
        CheckResult result = Effects.check(List.of(), List.of(), new Effects.Counters(Map.of(), 0, 0));

        assertThat(Report.verdicts(List.of(result))).contains("nothing to check: it needs -n stops, -w ack");
    }
}
