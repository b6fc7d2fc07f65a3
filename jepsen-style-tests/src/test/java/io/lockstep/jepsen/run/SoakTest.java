package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.matrix.Cell;
import io.lockstep.jepsen.matrix.Matrix;
import io.lockstep.jepsen.matrix.MatrixRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The whole matrix once: {@code mvn verify -Psoak}. */
@Tag("cluster")
@Tag("soak")
final class SoakTest {
    static List<Cell> everything() {
        return Matrix.everything(0);
    }

    @ParameterizedTest
    @MethodSource("everything")
    void lockstep_everyWorkloadUnderEveryFault_keepsItsPromises(Cell cell) throws IOException {
        Machine.require(Capability.HOSTS, Capability.DISKS, Capability.CLOCKS, Capability.LINKS);
        Path results = Path.of("target", "soak");
        MatrixRun run = new MatrixRun(LockstepServer.onClassPath(List.of()), results, System.out::println);
        MatrixRun.Ran ran = run.run(cell);
        assertThat(ran.asExpected()).as(ran.result().toString()).isTrue();
    }
}
