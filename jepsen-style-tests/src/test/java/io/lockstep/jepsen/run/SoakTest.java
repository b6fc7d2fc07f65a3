package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.matrix.FaultMatrix;
import io.lockstep.jepsen.matrix.MatrixCell;
import io.lockstep.jepsen.matrix.MatrixRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The whole matrix once: {@code mvn verify -Psoak}. */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
final class SoakTest {
    static List<MatrixCell> everything() {
        return FaultMatrix.everything(0);
    }

    @ParameterizedTest
    @MethodSource("everything")
    void lockstep_everyWorkloadUnderEveryFault_keepsItsPromises(MatrixCell cell) throws IOException {
        MachineRequirements.require(
                MachineCapability.HOSTS, MachineCapability.DISKS, MachineCapability.CLOCKS, MachineCapability.LINKS);
        Path results = Path.of("target", "soak");
        MatrixRunner runner = new MatrixRunner(LockstepServer.onClassPath(List.of()), results, System.out::println);
        MatrixRunner.Ran ran = runner.run(cell);
        assertThat(ran.asExpected()).as(ran.result().toString()).isTrue();
    }
}
