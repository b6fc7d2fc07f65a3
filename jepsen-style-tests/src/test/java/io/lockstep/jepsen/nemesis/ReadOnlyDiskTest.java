package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.run.MachineRequirements;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.log.GuardedLogStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens the log in this process, because a node on such a disk usually exits before it closes its log. */
@Tag("full")
final class ReadOnlyDiskTest {
    @Test
    void raftLog_diskTurnsReadOnly_stillCloses() throws Exception {
        MachineRequirements.require(MachineCapability.DISKS);
        RunResources run = RunResources.claim();
        try {
            LoopDeviceDisk disk = new LoopDeviceDisk(run.path(), "n1");
            disk.create();
            Path folder = Files.createDirectories(disk.dataFolder().resolve("log"));
            GuardedLogStorage log = GuardedLogStorage.open(folder, () -> 0, 0, RaftMetrics.NONE, what -> {});
            assertThat(disk.makeReadOnly().messages()).isEmpty();

            assertThatCode(log::shutdown).doesNotThrowAnyException();
        } finally {
            // The mark's mapping keeps the disk busy until Java collects it.
            Shell.attempt("umount", "--lazy", run.path().resolve("n1").toString());
            run.remove();
        }
    }
}
