package io.lockstep.harness.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class SlowSyncInjectorTest {
    @TempDir
    Path folder;

    private SlowSyncInjector syncs;

    @BeforeEach
    void install() throws IOException {
        MachineRequirements.require(MachineCapability.SLOW_SYNCS);
        syncs = new SlowSyncInjector(folder, 2);
    }

    @Test
    void sync_ofAStoppedDisk_waitsUntilItIsRestored() throws Exception {
        syncs.delay(1, SlowSyncInjector.UNTIL_RESTORED);
        Process stopped = sync(1, "--data", folder.toString());
        try {
            assertThat(Wait.until(Duration.ofSeconds(30), 10, () -> syncs.delayedCalls(1) == 1))
                    .isTrue();
            assertThat(sync(2, folder.toString()).waitFor()).isZero();
            assertThat(stopped.waitFor(200, TimeUnit.MILLISECONDS)).isFalse();
            assertThat(stopped.descendants())
                    .as("signals must not reach the supervisor")
                    .isEmpty();

            assertThat(syncs.restore(1).messages()).isEmpty();
            assertThat(stopped.waitFor()).isZero();
            assertThat(syncs.restore(2).describe()).isEqualTo("n2 made no fsync call during the fault");
        } finally {
            stopped.destroyForcibly();
        }
    }

    /** The kernel refuses to sync /dev/null, so the error shows that the call was executed. */
    @Test
    void sync_afterItsDelay_reachesTheKernel() throws Exception {
        syncs.delay(1, Duration.ofMillis(300));
        long began = System.nanoTime();

        assertThat(sync(1, "/dev/null").waitFor()).isOne();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(299));
        assertThat(syncs.delayedCalls(1)).isOne();
    }

    private Process sync(int node, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(syncs.commandPrefix(node));
        command.add("sync");
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).start();
    }
}
