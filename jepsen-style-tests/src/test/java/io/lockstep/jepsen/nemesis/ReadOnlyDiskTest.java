package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.alipay.sofa.jraft.option.RaftOptions;
import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.disk.LoopDisk;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.run.Machine;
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
        Machine.require(Capability.DISKS);
        RunFolder run = RunFolder.claim();
        try {
            LoopDisk disk = new LoopDisk(run.path(), "n1");
            disk.create();
            Path folder = Files.createDirectories(disk.dataFolder().resolve("log"));
            GuardedLogStorage log =
                    GuardedLogStorage.open(folder, "g", new RaftOptions(), () -> 0, 0, RaftMetrics.NONE, what -> {});
            assertThat(disk.breakDown()).isEmpty();

            assertThatCode(log::shutdown).doesNotThrowAnyException();
        } finally {
            // The mark's mapping keeps the disk busy until Java collects it.
            Shell.attempt("umount", "--lazy", run.path().resolve("n1").toString());
            run.remove();
        }
    }
}
