package io.lockstep.jepsen.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.jepsen.nemesis.Plan;
import io.lockstep.jepsen.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MatrixTest {
    private static final Set<Group> ALL = EnumSet.allOf(Group.class);

    @Test
    void soak_firstHalfHour_hasEveryWorkloadAndEveryGroup() {
        // Starting the nodes, recovering and checking take about 15 s a test. Allow for a machine that needs 30.
        List<Result> results = new ArrayList<>();
        long secondsLeft = Duration.ofMinutes(30).toSeconds();
        for (Cell cell = Matrix.after(results, ALL);
                cell.seconds() + 30 <= secondsLeft;
                cell = Matrix.after(results, ALL)) {
            secondsLeft -= cell.seconds() + 30;
            results.add(valid(cell));
        }

        List<Result> first = results.subList(0, ALL.size());
        assertThat(first).extracting(Result::workload).containsAll(Workloads.NAMES);
        assertThat(first)
                .extracting(Result::nemesis)
                .containsAll(ALL.stream().map(Group::label).toList());
    }

    @Test
    void groups_someChosen_haveTheSameTestsAsInTheWholeMatrix() {
        List<Cell> expected = Matrix.everything(0).stream()
                .filter(cell -> Set.of("disk", "promotion").contains(cell.faults()))
                .toList();

        assertThat(Matrix.of(Set.of(Group.DISK, Group.PROMOTION), 0)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void after_chosenGroupIsComplete_isItsNextRound() {
        Set<Group> promotion = Set.of(Group.PROMOTION);
        Cell only = Matrix.after(List.of(), promotion);

        assertThat(only.faults()).isEqualTo("promotion");
        assertThat(Matrix.after(List.of(valid(only)), promotion))
                .isEqualTo(Matrix.of(promotion, 1).get(0));
    }

    @Test
    void after_resultsInAnotherOrder_runsEachOtherPairOnce() {
        List<Result> results = new ArrayList<>(List.of(
                valid(Cell.of("sites", "operator-sites", 160, 11_323)),
                valid(Cell.of("set", "ring", 20, 10_101)),
                valid(Cell.of("register", "partition", 20, 10_000))));
        List<Cell> round = Matrix.everything(0);
        while (results.size() < round.size()) {
            results.add(valid(Matrix.after(results, ALL)));
        }

        assertThat(results)
                .containsExactlyInAnyOrderElementsOf(
                        round.stream().map(MatrixTest::valid).toList());
    }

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
        assertThat(Totals.of(results.subList(1, results.size())))
                .endsWith("Workloads that have not run yet, by group of faults:\n- partition: register\n");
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
        assertThat(Matrix.after(results, ALL)).isEqualTo(round.get(7));
        results.add(valid(round.get(7)));
        assertThat(Matrix.after(results, ALL)).isEqualTo(Matrix.everything(1).get(0));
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
