package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.harness.process.HeadlessBrowser;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.check.ChartInterval;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class HtmlReportTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String MARKUP = "</script><script>console.log(1)</script><!--<script>";
    private static final Operation READ = new Operation(
            0, 0, 1, new Action.Read(MARKUP, Consistency.LINEARIZABLE), SECOND, 2 * SECOND, Outcome.FAIL, null, MARKUP);
    private static final CheckResult PROBLEM =
            new CheckResult("register", Verdict.INVALID, MARKUP, List.of(READ.describe(0)));

    @Test
    void fault_withoutAProvenEffect_isNotShadedAndHasNoRecovery() {
        assertThat(page(fault(false, 4_200), PROBLEM)).doesNotContain("kill-leader n1", "4.2 s", "shaded");
        assertThat(page(fault(true, 4_200), PROBLEM)).contains("kill-leader n1", "4.2 s", "shaded");
    }

    @Test
    void fault_withoutARecovery_saysSo() {
        assertThat(page(fault(true, -1), PROBLEM)).contains("no recovery");
    }

    @Test
    void run_withStaleReadsAsLinearizable_doesNotBlameTheStore() {
        assertThat(page(fault(true, 1), PROBLEM)).contains("tests the checkers").doesNotContain("store broke");
    }

    @Test
    void duration_thatDiffersFromThePlan_isTheMeasuredOne() {
        assertThat(page(fault(true, 1), PROBLEM)).contains("operations in 1 s");
    }

    @Test
    void key_withMarkup_staysText() {
        assertThat(page(fault(true, 1), PROBLEM)).contains("&lt;/script&gt;").doesNotContain("<script>", "<!--");
    }

    @Test
    void page_inABrowser_drawsBothKindsOfProblem(@TempDir Path folder) throws Exception {
        HeadlessBrowser browser = HeadlessBrowser.find().orElseGet(() -> abort("no chromium on the PATH"));
        CheckResult pictured = new CheckResult(
                "locks",
                Verdict.INVALID,
                "",
                List.of("two holders"),
                List.of(new ChartInterval("client 1", MARKUP, 0, SECOND)));
        for (CheckResult result : List.of(PROBLEM, pictured)) {
            Path page = Files.writeString(folder.resolve("report.html"), page(fault(true, 1), result));
            assertThat(browser.drawnCharts(page))
                    .containsExactly("The first problem", "Operations a second", "Role", "Term");
        }
    }

    private static FaultRecord fault(boolean effective, long recoveryMillis) {
        return new FaultRecord(
                FaultKind.KILL_LEADER, List.of(1), SECOND, 6 * SECOND, recoveryMillis, effective, "", "");
    }

    private static String page(FaultRecord fault, CheckResult result) {
        LockstepServer server = new LockstepServer(List.of("java", LockstepServer.MAIN_CLASS), List.of(), "");
        TestOptions options = new TestOptions(
                "register",
                List.of(fault.kind()),
                Duration.ofSeconds(10),
                7,
                3,
                100,
                ClientLibrary.STUBS,
                server,
                true,
                Path.of("results"));
        NodeStatePoller.Sample leads = new NodeStatePoller.Sample(SECOND, 1, NodeStatePoller.State.LEADS, 2, false);
        return HtmlReport.of(new RunResult(
                options, 0, List.of(READ), List.of(fault), List.of(leads), List.of(result), options.results()));
    }
}
