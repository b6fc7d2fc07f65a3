package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.timeline.Bytes;
import io.lockstep.jepsen.timeline.KeyRange;
import io.lockstep.jepsen.timeline.Observation;
import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.RenewalSent;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class ProgramReportTest {
    private static final FaultRecord PAUSE =
            new FaultRecord(FaultKind.PAUSE_COPY, List.of(1), 2_000_000_000L, 5_000_000_000L, 0, true, "copy 1", "");

    private final StringWriter log = new StringWriter();
    private final List<String> echoed = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private final ProgramOutput output = new ProgramOutput("copy 1", 1000, new PrintWriter(log), echoed::add);
    private String terminal = "";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"\n", "x"})
    void report_of100MegabytesWithOrWithoutLineEnds_isBoundedAndHasBothEnds(String end) {
        print("first words\n", 1);
        String megabyte = ("x".repeat(99) + end).repeat(10_000);
        for (int i = 0; i < 100; i++) {
            print(megabyte, 1);
        }
        print("\nlast words", 6);

        String html = report();
        assertThat(html.length()).isLessThan(2 << 20);
        assertThat(html).contains("first words", "lines are left out", "last words");
        assertThat(log.getBuffer().length()).isLessThan(ProgramOutput.MAX_LOG_CHARS + 1000);
        assertThat(echoed.size()).isEqualTo(1001);
    }

    @Test
    void report_ofMarkupAndTerminalCodes_showsTextInOrderWithTheFaults() {
        print("\033[1mread\033[0m 4\r\n", 1);
        print("</script><blink>wrote\0" + "5\n", 6);

        String html = report();
        assertThat(html).doesNotContain("<blink>", "\033", "\0").contains("<td>read 4</td><td>–</td><td>&lt;/script");
        assertThat(html.substring(html.indexOf("Timeline"), html.indexOf("State of the nodes")))
                .containsSubsequence(
                        "Timeline",
                        "read 4\n",
                        "pause-copy begins",
                        "pause-copy ends",
                        "&lt;blink&gt;wrote 5",
                        "exited with 3");
    }

    @Test
    void report_ofATalkativeCopy_beginsWithTheCoverageAndTheLinesAroundItsFault() {
        print("early\n".repeat(3000) + "before\n", 1);
        print("after\n", 2.1);
        output.keepAround(2);
        print("soon after\n" + "late\n".repeat(3000), 6);

        String html = report();
        assertThat(html.substring(0, html.indexOf("Output and faults")))
                .contains(
                        "took effect: 1 pause-copy", "<th>1: 2.0 to 5.0 s", "<td>before</td><td>–</td><td>after</td>");
        assertThat(html).contains("\"label\":\"1\"", "[1998 lines are left out", "soon after");
    }

    @Test
    void report_ofAFailure_beginsWithItAndWithTheStoresEventsAsText() {
        Bytes key = Bytes.of(ByteString.copyFromUtf8("<blink>"));
        observations.add(new WriteSent(
                1, new Call(1, 0), List.of(new KeyRange(key, Bytes.of(ByteString.EMPTY))), List.of(), List.of()));
        observations.add(new Change(1, 2, key, key, 7, false));
        observations.add(new Change(4, 3, key, key, 0, true));
        observations.add(new RenewalSent(1, 7));
        print("<blink> is gone\n", 6);

        String html = report();

        assertThat(html).doesNotContain("<blink>");
        assertThat(html.substring(0, html.indexOf("took effect: ")))
                .containsSubsequence(
                        "copy 1 exited with 3. Its last line: &lt;blink&gt; is gone",
                        "The failure of copy 1 names `&lt;blink&gt;`.",
                        "pause-copy begins",
                        "expired, which deleted `&lt;blink&gt;`\n</mark>",
                        "pause-copy ends",
                        "copy 1  &lt;blink&gt; is gone");
        assertThat(terminal)
                .containsSubsequence(
                        "    2.0 s  fault   pause-copy begins",
                        ">   4.0 s  store   the lease of copy 1 expired, which deleted `<blink>`",
                        "[copy 1 exited with 3]");
    }

    @Test
    void lines_aroundVeryManyFaults_areBounded() {
        for (int second = 0; second < 1000; second++) {
            print("step\n".repeat(20), second);
            output.keepAround(second);
        }

        assertThat(output.lines())
                .filteredOn(line -> line.text().equals("step"))
                .hasSizeLessThanOrEqualTo(2000 + KeptLines.MAX_AROUND_FAULTS);
    }

    @Test
    void coverage_namesWhatWasNotTriedWithTheOptionThatAddsIt() {
        FaultRecord lost = new FaultRecord(FaultKind.LOST_ANSWER, List.of(1), 1, 2, 0, true, "copy 1", "");
        FaultRecord missed = new FaultRecord(FaultKind.NO_MAJORITY, List.of(), 3, 4, 0, false, "the reason", "");

        assertThat(coverage(ProgramOptions.DEFAULT_FAULTS, List.of(lost, missed, lost))
                        .lines())
                .containsExactly(
                        "took effect: 2 lost-answer",
                        "responses lost after a write: 2; leases expired: 3",
                        "not tried: lagging-member,partition,kill-leader (let the program work longer, or select with -n)",
                        "not tried: no-majority (the reason)",
                        "not tried: copies,compact-unseen (add --copies 3, or select with -n)",
                        "not tried: kill-copy (add --duration 90 for a service, or select with -n)");
        assertThat(coverage("pause-copy", List.of(PAUSE)).lines())
                .last()
                .asString()
                .endsWith("cut-copy,compact-unseen,kill-copy (add to -n)");
        FaultRecord cut = new FaultRecord(FaultKind.CUT_COPY, List.of(1), 1, 2, 0, true, "copy 1", "");
        assertThat(coverage("compact-unseen", List.of(cut)).lines())
                .anyMatch(line -> line.startsWith("not tried: compact-unseen (it needs a copy that is cut off"));
    }

    @ParameterizedTest
    @CsvSource({
        "BEFORE_FIRST_REQUEST, 127, UNKNOWN",
        "WORKING, 143, INVALID",
        "STOPPING, 143, VALID",
        "STOPPING, 1, INVALID",
        "STOPPING_FOR_CHECK, 1, VALID"
    })
    void verdict_ofACopy_dependsOnWhenItEnded(ProgramExit.Phase phase, int code, Verdict verdict) {
        ProgramExit exit = new ProgramExit("copy 1", 1, OptionalInt.of(code), List.of(), phase);

        assertThat(ProgramChecker.copies(List.of(exit)).verdict()).isEqualTo(verdict);
    }

    @Test
    void coverage_withoutACheck_saysSo() {
        ProgramOptions misplaced = new ProgramOptions(options(), List.of("worker", "--check", "false"), 1, null);

        assertThat(new ProgramCoverage(misplaced, List.of(PAUSE), 0).lines())
                .anyMatch(line -> line.contains("add --check"));
    }

    @Test
    void fault_afterTheProgramsLastRequest_countsOnlyIfItHitThatRequestOrTheProcess() {
        FaultRecord cut = new FaultRecord(FaultKind.CUT_COPY, List.of(1), 1, 2, 0, true, "copy 1", "");
        FaultRecord lost = new FaultRecord(FaultKind.LOST_ANSWER, List.of(1), 1, 2, 0, true, "copy 1", "");

        assertThat(ProgramChecker.discountIfIdle(cut, since -> false).effective())
                .isFalse();
        assertThat(ProgramChecker.discountIfIdle(cut, since -> true)).isEqualTo(cut);
        assertThat(ProgramChecker.discountIfIdle(PAUSE, since -> false)).isEqualTo(PAUSE);
        assertThat(ProgramChecker.discountIfIdle(lost, since -> false)).isEqualTo(lost);
    }

    @Test
    void clock_duringABlockingFault_standsStill() {
        ProgramClock clock = new ProgramClock(100);
        clock.setRunning(false, 103);
        assertThat(clock.elapsed(110)).hasNanos(3);

        clock.setRunning(true, 120);
        assertThat(clock.elapsed(124)).hasNanos(7);
    }

    @Test
    void verdict_withoutAnEffectiveFault_isUnknown() {
        FaultRecord missed = new FaultRecord(FaultKind.CUT_COPY, List.of(), 1, 2, 0, false, "the copy had ended", "");

        assertThat(ProgramChecker.faults(List.of(missed), true, true).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(ProgramChecker.faults(List.of(missed, PAUSE), true, true).verdict())
                .isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"0, VALID", "2, INVALID", "126, UNKNOWN", "127, UNKNOWN", "137, INVALID"})
    void verdict_ofACheck_isUnknownOnlyIfItCouldNotRun(int code, Verdict verdict) {
        ProgramExit exit = new ProgramExit("check", 1, OptionalInt.of(code), List.of());

        assertThat(ProgramChecker.check(exit).verdict()).isEqualTo(verdict);
    }

    @Test
    void folders_ofEqualRunsInOneSecond_differ() throws IOException {
        TestOptions test = options();

        assertThat(List.of(RunSteps.prepare(test), RunSteps.prepare(test), RunSteps.prepare(test)))
                .doesNotHaveDuplicates();
    }

    private TestOptions options() {
        return ProgramRunTest.options(folder, "copies", 600, 3);
    }

    private ProgramCoverage coverage(String planned, List<FaultRecord> faults) {
        TestOptions test = ProgramRunTest.options(folder, planned, 600, 3);
        return new ProgramCoverage(new ProgramOptions(test, List.of("true"), 1, "true"), faults, 3);
    }

    private void print(String text, double seconds) {
        output.append(text.toCharArray(), text.length(), seconds);
    }

    private String report() {
        output.finish();
        List<ProgramExit> exits = List.of(new ProgramExit("copy 1", 7, OptionalInt.of(3), output.lines()));
        RunResult runResult = new RunResult(
                options(),
                0,
                List.of(),
                List.of(PAUSE),
                List.of(),
                List.of(ProgramChecker.exits("program", exits)),
                folder);
        ProgramTimeline timeline = new ProgramTimeline(runResult, exits, observations);
        terminal = timeline.excerptAsText();
        return ProgramReport.of(coverage("copies", runResult.faults()), runResult, exits, timeline);
    }
}
