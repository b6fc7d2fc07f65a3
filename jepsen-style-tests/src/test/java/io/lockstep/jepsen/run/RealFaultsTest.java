package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.client.Driver;
import io.lockstep.jepsen.matrix.Cell;
import io.lockstep.jepsen.matrix.Matrix;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the smoke matrix on Lockstep, and the control tests on a real etcd. That is about five minutes of runs. Several
 * run at once, since each has its own hosts and disks and mostly waits. The seeds are fixed, so the command that a
 * failure prints repeats it.
 */
@Tag("cluster")
@Tag("full")
@Timeout(400)
@Execution(ExecutionMode.CONCURRENT)
final class RealFaultsTest {
    private static final Path RESULTS = Path.of("target", "jepsen");

    static List<Cell> smoke() {
        return Matrix.SMOKE;
    }

    @ParameterizedTest
    @MethodSource("smoke")
    void lockstep_smokeMatrix_keepsItsPromises(Cell cell) throws IOException {
        check(cell, lockstep());
    }

    /** Nobody else has what it acknowledged. */
    @Test
    void lockstep_aloneUnderPowerCuts_losesNothing() throws IOException {
        check(new Cell("set", "power-all", 10, 111, 1, Driver.STUBS, false, ""), lockstep());
    }

    /** The clients write so little that the fault must fill the log itself. */
    @Test
    void awayFollower_clientsWriteLittle_stillGetsASnapshot() throws IOException {
        TestOptions options = new TestOptions(
                "set",
                FaultKind.parse("away-follower"),
                Duration.ofSeconds(8),
                119,
                3,
                4,
                Driver.STUBS,
                lockstep(),
                false,
                RESULTS);
        Outcomes outcomes = TestRun.run(options, line -> {});
        assertThat(outcomes.faults()).as(Report.of(outcomes)).isNotEmpty().allMatch(FaultRecord::effective);
    }

    @Test
    void clusterRestored_siteSharesPrefixes_convergesWithItsPeer() throws IOException {
        check(new Cell("shared", "cluster-restored", 15, 120, 1, Driver.STUBS, false, ""), lockstep());
    }

    static List<Cell> controls() {
        return Matrix.CONTROLS;
    }

    @ParameterizedTest
    @MethodSource("controls")
    void etcd_controls_areJudgedFairly(Cell cell) throws IOException {
        Optional<Path> binary = EtcdServer.find();
        Machine.require(binary.isPresent(), "no etcd: set ETCD_BIN or put it on the PATH");
        Machine.require(Capability.HOSTS, Capability.DISKS);
        check(cell, new EtcdServer(binary.orElseThrow(), List.of()));
    }

    private static ServerKind lockstep() {
        if (!LockstepServer.isPresent()) {
            Machine.require(false, "no server: " + LockstepServer.MAIN_CLASS + " is not on the class path");
        }
        Machine.require(Capability.HOSTS, Capability.DISKS, Capability.CLOCKS, Capability.LINKS);
        return Archived.SERVER;
    }

    /** Created by the first test that needs it. */
    private static final class Archived {
        static final LockstepServer SERVER = ArchivedServer.in(RESULTS);
    }

    private static void check(Cell cell, ServerKind server) throws IOException {
        Outcomes outcomes =
                TestRun.run(cell.options(server, RESULTS), line -> System.out.println(cell + ": " + line.strip()));
        System.out.println(Report.of(outcomes));
        assertThat(cell.isMetBy(outcomes.results())).as(Report.of(outcomes)).isTrue();
        assertThat(outcomes.faults()).isNotEmpty().allMatch(FaultRecord::effective);
    }
}
