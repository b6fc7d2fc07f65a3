package io.lockstep.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.api.ReadPath;
import io.lockstep.harness.process.Browser;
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
final class AssessmentTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<Incident> faults = new ArrayList<>(
            List.of(fault(Incident.Kind.PARTITION, 1), fault(Incident.Kind.SLOW, 2), fault(Incident.Kind.CRASH, 3)));
    private final List<Sample> samples = new ArrayList<>();
    private final Map<Setting, Set<String>> found = new HashMap<>();
    private final List<String> gaps = new ArrayList<>();

    AssessmentTest() {
        for (Setting setting : Setting.values()) {
            samples.add(call(setting, 1, Sample.Result.ANSWERED));
            samples.add(call(setting, 11, Sample.Result.ANSWERED));
            found.put(setting, Set.of(Sample.key(setting, 1, 0)));
        }
    }

    @Test
    void run_withAllFaultsAndAnswers_passesAndSaysWhatToChoose() {
        assertThat(Assessment.of(run()).passed()).isTrue();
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
        assertThat(Assessment.of(run()).passed()).isFalse();
    }

    @Test
    void run_thatEndsAfterThePartition_describesOnlyThat() {
        faults.subList(1, 3).clear();
        assertThat(text()).contains("was cut off").doesNotContain("killed", "during the leader crash", "its link");
        assertThat(Assessment.of(run()).gaps()).containsExactly("the slow follower", "the leader crash");
    }

    @Test
    void run_withoutAnswers_failsAndInventsNoFigures() {
        samples.replaceAll(sample -> call(sample.setting(), 1, Sample.Result.TIMED_OUT));
        assertThat(text())
                .doesNotContain("0.0 ms", "NaN", "0 of 0", "none of them")
                .contains("Only 0 %", "overloaded");
        assertThat(Assessment.of(run()).passed()).isFalse();
    }

    @Test
    void run_withoutTheShopAndTheFinalRead_failsAndLeavesThemOut() {
        found.clear();
        gaps.add("the shop (DEADLINE_EXCEEDED)");
        assertThat(text())
                .contains("not measured: the shop (DEADLINE_EXCEEDED)", "unknown / unknown / unknown")
                .doesNotContain("-1", "Items sold", "oversold", "looked for every key");
        assertThat(Assessment.of(run()).passed()).isFalse();
    }

    @Test
    void run_thatLosesWrites_failsUnlessTheyWereOnlyAccepted() {
        found.put(Setting.ACCEPTED, Set.of());
        assertThat(Assessment.of(run()).passed()).isTrue();
        found.put(Setting.QUORUM, Set.of());
        assertThat(text()).contains("broke a guarantee: 2 of the writes with ack=quorum were lost");
        assertThat(Assessment.of(run()).passed()).isFalse();
    }

    @Test
    @Tag("full")
    void page_withoutAnyCall_opensAndDrawsNoData(@TempDir Path folder) throws Exception {
        Browser browser = Browser.find().orElseGet(() -> abort("no chromium on the PATH"));
        samples.clear();
        assertThat(browser.drawnCharts(Files.writeString(folder.resolve("lab.html"), LabPage.of(run()))))
                .isEmpty();
    }

    private static Incident fault(Incident.Kind kind, int node) {
        long began = node * SECOND * 10;
        return new Incident(kind, node, began, began, began + 5 * SECOND, began + 5 * SECOND);
    }

    private static Sample call(Setting setting, int second, Sample.Result result) {
        long sent = second * SECOND;
        return new Sample(setting, 1, 0, 0, sent, sent + SECOND / 200, result, 7, 20, ReadPath.READ_PATH_STALE, 0);
    }

    private LabRun run() {
        return Analysis.of(
                new Observations(0, 40 * SECOND, faults, samples, found, 0),
                new LabRun.Circumstances("kv lab", false, Map.of(), gaps),
                LabRun.ShopFigures.NONE);
    }

    /** Returns what a person reads on the page and in the terminal. */
    private String text() {
        return LabPage.of(run()).replaceAll("(?s)<(script|style).*?</\\1>|<[^>]*>", " ") + LabTable.of(run(), false);
    }
}
