package io.lockstep.jepsen.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MatrixTest {
    @Test
    void smoke_timeAndSeedOfEachCell_haveRoomForEveryFaultThatItNames() {
        Matrix.SMOKE.forEach(MatrixTest::assertPlansEveryFault);
    }

    @Test
    void soak_cellsOfOperatorsActions_haveTimeForEachOfThem() {
        assertThat(Matrix.everything(0))
                .filteredOn(cell -> cell.faults().startsWith("operator"))
                .isNotEmpty()
                .allSatisfy(MatrixTest::assertPlansEveryFault);
    }

    private static void assertPlansEveryFault(Cell cell) {
        List<FaultKind> named = FaultKind.parse(cell.faults());
        assertThat(Plan.of(cell.seed(), named, Duration.ofSeconds(cell.seconds()))
                        .steps())
                .as(cell.toString())
                .extracting(Plan.Step::kind)
                .containsAll(named);
    }

    @Test
    void totals_ofAllButOnePair_nameIt() {
        List<Result> results =
                Matrix.everything(2).stream().map(MatrixTest::valid).toList();
        assertThat(Totals.of(results))
                .contains("Every workload was run under every group of faults.")
                .contains("| register | 21 | 30000 to 30022 | 210 | 21 | 21 | 0 | 0 |");
        assertThat(Totals.of(results.subList(1, results.size()))).contains("Never run: register/partition\n");
    }

    private static Result valid(Cell cell) {
        return new Result(cell.workload(), cell.faults(), cell.seed(), Verdict.VALID, 10, 1, "", "", null, null);
    }

    @Test
    void after_allButOneOfARound_isThatOneAndThenTheNextRound() {
        List<Cell> round = Matrix.everything(0);
        List<Result> results =
                new ArrayList<>(round.stream().map(MatrixTest::valid).toList());
        results.remove(7);
        assertThat(Matrix.after(results)).isEqualTo(round.get(7));
        results.add(valid(round.get(7)));
        assertThat(Matrix.after(results)).isEqualTo(Matrix.everything(1).get(0));
    }

    @Test
    void cell_thatIsAControl_isMetOnlyByThoseWhoAreToObject() {
        Cell plain = Cell.of("register", "kill-one", 9, 1);
        Cell control = plain.lying();

        assertThat(plain.isMetBy(List.of(says("certificate", Verdict.VALID)))).isTrue();
        assertThat(plain.isMetBy(List.of(says("certificate", Verdict.UNKNOWN)))).isFalse();
        assertThat(control.isMetBy(List.of(says("certificate", Verdict.VALID)))).isFalse();
        assertThat(control.isMetBy(List.of(says("certificate", Verdict.INVALID))))
                .isTrue();
        assertThat(control.isMetBy(List.of(says("liveness", Verdict.INVALID)))).isFalse();
        assertThat(control.isMetBy(List.of(says("certificate", Verdict.INVALID), says("convergence", Verdict.INVALID))))
                .isFalse();
    }

    private static CheckResult says(String checker, Verdict verdict) {
        return new CheckResult(checker, verdict, "", List.of());
    }
}
