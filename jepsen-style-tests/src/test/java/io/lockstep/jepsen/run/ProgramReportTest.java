package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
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

@Tag("tools")
final class ProgramReportTest {
    private static final FaultRecord PAUSE =
            new FaultRecord(FaultKind.PAUSE_COPY, List.of(1), 2_000_000_000L, 5_000_000_000L, 0, true, "copy 1", "");

    private final StringWriter log = new StringWriter();
    private final List<String> echoed = new ArrayList<>();
    private final ProgramOutput output = new ProgramOutput("copy 1", 1000, new PrintWriter(log), echoed::add);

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
        assertThat(html.substring(html.indexOf("Time line"), html.indexOf("State of the nodes")))
                .containsSubsequence(
                        "Time line",
                        "read 4\n",
                        "pause-copy begins",
                        "pause-copy ends",
                        "&lt;blink&gt;wrote 5",
                        "exited with 3");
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
        return ProgramReport.of(new ProgramOptions(options(), List.of("true"), 1, null), runResult, exits);
    }
}
