package io.lockstep.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.api.ReadPath;
import io.lockstep.harness.process.HeadlessBrowser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the lab says about made-up runs that went wrong, as they do on an overloaded machine. */
@Tag("full")
final class RunVerdictTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<InjectedFault> faults = new ArrayList<>(List.of(
            fault(InjectedFault.Kind.PARTITION, 1),
            fault(InjectedFault.Kind.SLOW, 2),
            fault(InjectedFault.Kind.CRASH, 3)));
    private final List<CallSample> samples = new ArrayList<>();
    private final Map<ConsistencyOrAckLevel, Set<String>> found = new HashMap<>();
    private final List<String> gaps = new ArrayList<>();

    RunVerdictTest() {
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.values()) {
            samples.add(call(level, 1, CallSample.Result.ANSWERED));
            samples.add(call(level, 11, CallSample.Result.ANSWERED));
            found.put(level, Set.of(CallSample.key(level, 1, 0)));
        }
    }

    @Test
    void run_withAllFaultsAndResponses_passesAndSaysWhatToChoose() {
        assertThat(RunVerdict.of(run()).passed()).isTrue();
        assertThat(text())
                .contains("What to choose", "Terms", "was cut off", "was killed")
                .doesNotContain("Not measured", "overloaded");
    }

    @Test
    void run_withoutFaults_failsAndDescribesNone() {
        faults.clear();
        assertThat(text())
                .doesNotContain("three faults", "n0", "was cut off", "killed", "elections:", "Under faults")
                .contains("No fault was completed", "not measured: the partition");
        assertThat(RunVerdict.of(run()).passed()).isFalse();
    }

    @Test
    void run_thatEndsAfterThePartition_describesOnlyThat() {
        faults.subList(1, 3).clear();
        assertThat(text()).contains("was cut off").doesNotContain("killed", "during the leader crash", "its link");
        assertThat(RunVerdict.of(run()).gaps()).containsExactly("the slow follower", "the leader crash");
    }

    @Test
    void run_withoutResponses_failsAndInventsNoFigures() {
        samples.replaceAll(sample -> call(sample.level(), 1, CallSample.Result.TIMED_OUT));
        assertThat(text())
                .doesNotContain("0.0 ms", "NaN", "0 of 0", "none of them")
                .contains("Only 0 %", "overloaded");
        assertThat(RunVerdict.of(run()).passed()).isFalse();
    }

    @Test
    void run_withoutTheShopAndTheFinalRead_failsAndLeavesThemOut() {
        found.clear();
        gaps.add("the shop (DEADLINE_EXCEEDED)");
        assertThat(text())
                .contains("not measured: the shop (DEADLINE_EXCEEDED)", "unknown / unknown / unknown")
                .doesNotContain("-1", "Items sold", "oversold", "looked for every key");
        assertThat(RunVerdict.of(run()).passed()).isFalse();
    }

    @Test
    void run_thatLosesWrites_failsUnlessTheyWereOnlyAccepted() {
        found.put(ConsistencyOrAckLevel.ACCEPTED, Set.of());
        assertThat(RunVerdict.of(run()).passed()).isTrue();
        found.put(ConsistencyOrAckLevel.QUORUM, Set.of());
        assertThat(text()).contains("broke a guarantee: 2 of the writes with ack=quorum were lost");
        assertThat(RunVerdict.of(run()).passed()).isFalse();
    }

    @Test
    void page_withoutAnyCall_opensAndDrawsNoData(@TempDir Path folder) throws Exception {
        HeadlessBrowser browser = HeadlessBrowser.find().orElseGet(() -> abort("no chromium on the PATH"));
        samples.clear();
        assertThat(browser.drawnCharts(Files.writeString(folder.resolve("lab.html"), LabPage.of(run()))))
                .isEmpty();
    }

    private static InjectedFault fault(InjectedFault.Kind kind, int node) {
        long began = node * SECOND * 10;
        return new InjectedFault(kind, node, began, began, began + 5 * SECOND, began + 5 * SECOND);
    }

    private static CallSample call(ConsistencyOrAckLevel level, int second, CallSample.Result result) {
        long sent = second * SECOND;
        return new CallSample(level, 1, 0, 0, sent, sent + SECOND / 200, result, 7, 20, ReadPath.READ_PATH_STALE, 0);
    }

    private LabResults run() {
        return SampleAnalyzer.of(
                new Observations(0, 40 * SECOND, faults, samples, found, 0),
                new LabResults.RunMetadata("kv lab", false, Map.of(), gaps),
                LabResults.ShopFigures.NONE);
    }

    /** Returns what a person reads on the page and in the terminal. */
    private String text() {
        return LabPage.of(run()).replaceAll("(?s)<(script|style).*?</\\1>|<[^>]*>", " ")
                + TerminalResultTable.of(run(), false);
    }
}
