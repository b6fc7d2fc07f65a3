package io.lockstep.jepsen.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.jepsen.nemesis.FaultProgress;
import io.lockstep.jepsen.nemesis.FaultSchedule;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class FaultMatrixTest {
    private static final Set<Group> ALL =
            EnumSet.complementOf(EnumSet.of(Group.COPIES, Group.PROGRAM, Group.COMPACT_UNSEEN));

    @Test
    void soak_first32Tests_haveEveryWorkloadAndEveryGroup() {
        // The manual, the command's help and .ci/matrix rely on this number.
        List<CellResult> first = new ArrayList<>();
        while (first.size() < 32) {
            first.add(valid(FaultMatrix.nextAfter(first, ALL)));
        }

        assertThat(first).extracting(CellResult::workload).containsAll(WorkloadCatalog.NAMES);
        assertThat(first)
                .extracting(CellResult::nemesis)
                .containsAll(ALL.stream().map(Group::label).toList());
    }

    @Test
    void groups_someChosen_haveTheSameTestsAsInTheWholeMatrix() {
        List<MatrixCell> expected = FaultMatrix.everything(0).stream()
                .filter(cell -> Set.of("disk", "promotion").contains(cell.faults()))
                .toList();

        assertThat(FaultMatrix.of(Set.of(Group.DISK, Group.PROMOTION), 0))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void after_chosenGroupIsComplete_isItsNextRound() {
        Set<Group> promotion = Set.of(Group.PROMOTION);
        MatrixCell only = FaultMatrix.nextAfter(List.of(), promotion);

        assertThat(only.faults()).isEqualTo("promotion");
        assertThat(FaultMatrix.nextAfter(List.of(valid(only)), promotion))
                .isEqualTo(FaultMatrix.of(promotion, 1).get(0));
    }

    @Test
    void after_resultsInAnotherOrder_runsEachOtherPairOnce() {
        List<CellResult> results = new ArrayList<>(List.of(
                valid(MatrixCell.of("sites", "operator-sites", 160, 11_323)),
                valid(MatrixCell.of("set", "ring", 20, 10_101)),
                valid(MatrixCell.of("register", "partition", 20, 10_000))));
        List<MatrixCell> round = FaultMatrix.everything(0);
        while (results.size() < round.size()) {
            results.add(valid(FaultMatrix.nextAfter(results, ALL)));
        }

        assertThat(results)
                .containsExactlyInAnyOrderElementsOf(
                        round.stream().map(FaultMatrixTest::valid).toList());
    }

    @Test
    void smoke_timeAndSeedOfEachCell_haveRoomForEveryFaultThatItNames() {
        FaultMatrix.SMOKE.forEach(FaultMatrixTest::assertPlansEveryFault);
    }

    @Test
    void soak_cellsOfOperatorsActions_haveTimeForEachOfThem() {
        assertThat(FaultMatrix.everything(0))
                .filteredOn(cell -> cell.faults().startsWith("operator"))
                .isNotEmpty()
                .allSatisfy(FaultMatrixTest::assertPlansEveryFault);
    }

    @Test
    void soak_cellsOfSlowFaults_togetherHaveEachOfThem_forLongerThanALeaseLives() {
        List<FaultKind> slow = FaultKind.parse("slow");

        assertThat(FaultMatrix.of(Set.of(Group.SLOW), 0))
                .flatMap(cell -> FaultSchedule.of(cell.seed(), slow, Duration.ofSeconds(cell.seconds()))
                        .steps())
                .allMatch(step -> step.lastingMillis() > FaultProgress.TTL.toMillis())
                .extracting(FaultSchedule.Step::kind)
                .containsAll(slow);
    }

    @Test
    void soak_cellsOfFirewallsAndNames_togetherHaveEachFault_andBothSizesOfCluster() {
        for (Group group : List.of(Group.FIREWALL, Group.NAMES)) {
            List<MatrixCell> cells = FaultMatrix.of(Set.of(group), 0);
            List<FaultKind> kinds = FaultKind.parse(group.label());

            assertThat(cells).extracting(MatrixCell::nodes).contains(3, 5);
            assertThat(cells)
                    .flatMap(cell -> FaultSchedule.of(cell.seed(), kinds, Duration.ofSeconds(cell.seconds()))
                            .steps())
                    .extracting(FaultSchedule.Step::kind)
                    .containsAll(kinds);
        }
    }

    private static void assertPlansEveryFault(MatrixCell cell) {
        List<FaultKind> named = FaultKind.parse(cell.faults());
        assertThat(FaultSchedule.of(cell.seed(), named, Duration.ofSeconds(cell.seconds()))
                        .steps())
                .as(cell.toString())
                .extracting(FaultSchedule.Step::kind)
                .containsAll(named);
    }

    @Test
    void totals_ofAllButOnePair_nameIt() {
        List<CellResult> results =
                FaultMatrix.everything(2).stream().map(FaultMatrixTest::valid).toList();
        assertThat(ResultSummary.of(results))
                .contains("Every workload was run under every group of faults.")
                .contains("| register | 27 | 30000 to 30030 | 270 | 27 | 27 | 0 | 0 |");
        assertThat(ResultSummary.of(results.subList(1, results.size())))
                .endsWith("Workloads that have not run yet, by group of faults:\n- partition: register\n");
    }

    private static CellResult valid(MatrixCell cell) {
        return new CellResult(cell.workload(), cell.faults(), cell.seed(), Verdict.VALID, 10, 1, "", "", "", "");
    }

    @Test
    void after_allButOneOfARound_isThatOneAndThenTheNextRound() {
        List<MatrixCell> round = FaultMatrix.everything(0);
        List<CellResult> results =
                new ArrayList<>(round.stream().map(FaultMatrixTest::valid).toList());
        results.remove(7);
        assertThat(FaultMatrix.nextAfter(results, ALL)).isEqualTo(round.get(7));
        results.add(valid(round.get(7)));
        assertThat(FaultMatrix.nextAfter(results, ALL))
                .isEqualTo(FaultMatrix.everything(1).get(0));
    }

    @Test
    void cell_thatIsAControl_isMetOnlyByThoseWhoAreToObject() {
        MatrixCell plain = MatrixCell.of("register", "kill-one", 9, 1);
        MatrixCell control = plain.withStaleAsLinearizable();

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
