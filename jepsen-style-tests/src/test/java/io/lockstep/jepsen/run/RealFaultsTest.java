package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.matrix.FaultMatrix;
import io.lockstep.jepsen.matrix.MatrixCell;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the smoke matrix on Lockstep, and the control tests on a real etcd. Below the soak level, it runs only a part of
 * that matrix. Several tests run at once, since each has its own hosts and disks and mostly waits. The seeds are fixed,
 * so the command that a failure prints repeats it.
 */
@Tag("full")
@Timeout(400)
@Execution(ExecutionMode.CONCURRENT)
final class RealFaultsTest {
    private static final Path RESULTS = Path.of("target", "jepsen");

    private static final Set<Long> SEEDS_FOR_EACH_CHANGE = Set.of(103L, 106L, 108L, 111L, 114L, 116L, 118L);

    static List<MatrixCell> smoke() {
        return FaultMatrix.SMOKE.stream()
                .filter(cell -> Boolean.getBoolean("lockstep.soak") || SEEDS_FOR_EACH_CHANGE.contains(cell.seed()))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("smoke")
    void lockstep_smokeMatrix_keepsItsPromises(MatrixCell cell) throws IOException {
        check(cell, lockstep());
    }

    /** Nobody else has what it acknowledged. etcd #14370: a cluster of one acknowledged writes before they were on disk. */
    @Test
    void lockstep_aloneUnderPowerCuts_losesNothing() throws IOException {
        check(new MatrixCell("set", "power-all", 10, 111, 1, ClientLibrary.STUBS, false, ""), lockstep());
    }

    /** The clients write so little that the fault must fill the log itself. */
    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void awayFollower_clientsWriteLittle_stillGetsASnapshot() throws IOException {
        TestOptions options = new TestOptions(
                "set",
                FaultKind.parse("away-follower"),
                Duration.ofSeconds(8),
                119,
                3,
                4,
                ClientLibrary.STUBS,
                lockstep(),
                false,
                RESULTS);
        RunResult runResult = TestRun.run(options, line -> {});
        assertThat(runResult.faults()).as(TextReport.of(runResult)).isNotEmpty().allMatch(FaultRecord::effective);
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void clusterRestored_siteSharesPrefixes_convergesWithItsPeer() throws IOException {
        check(new MatrixCell("shared", "cluster-restored", 15, 120, 1, ClientLibrary.STUBS, false, ""), lockstep());
    }

    static List<MatrixCell> controls() {
        return FaultMatrix.CONTROLS;
    }

    @ParameterizedTest
    @MethodSource("controls")
    void etcd_controls_areJudgedFairly(MatrixCell cell) throws IOException {
        Optional<Path> binary = EtcdServer.find();
        MachineRequirements.require(binary.isPresent(), "no etcd: set ETCD_BIN or put it on the PATH");
        MachineRequirements.require(MachineCapability.HOSTS, MachineCapability.DISKS);
        check(cell, new EtcdServer(binary.orElseThrow(), List.of()));
    }

    private static ServerKind lockstep() {
        if (!LockstepServer.isPresent()) {
            MachineRequirements.require(false, "no server: " + LockstepServer.MAIN_CLASS + " is not on the class path");
        }
        MachineRequirements.require(
                MachineCapability.HOSTS,
                MachineCapability.DISKS,
                MachineCapability.CLOCKS,
                MachineCapability.LINKS,
                MachineCapability.SLOW_LINKS,
                MachineCapability.SLOW_SYNCS);
        return Archived.SERVER;
    }

    /** Created by the first test that needs it. */
    private static final class Archived {
        static final LockstepServer SERVER = CdsArchivedServer.in(RESULTS);
    }

    private static void check(MatrixCell cell, ServerKind server) throws IOException {
        RunResult runResult =
                TestRun.run(cell.options(server, RESULTS), line -> System.out.println(cell + ": " + line.strip()));
        System.out.println(TextReport.of(runResult));
        // These runs starve each other. The limits that hold on any machine are still checked.
        List<CheckResult> judged = runResult.results().stream()
                .filter(result -> !result.isOnlyTooBusy())
                .toList();
        assertThat(cell.isMetBy(judged)).as(TextReport.of(runResult)).isTrue();
        assertThat(runResult.faults()).isNotEmpty().allMatch(FaultRecord::effective);
    }
}
