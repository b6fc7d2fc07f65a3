package io.lockstep.harness.cluster;

import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.UserNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * File systems that can be frozen, for benchmarks that start their own servers. Freezing works in the kernel, so it
 * also affects Go programs, which bypass preloaded libraries.
 */
public final class FreezableDisks implements AutoCloseable {
    private final RunResources run;
    private final List<LoopDeviceDisk> disks = new ArrayList<>();

    private FreezableDisks(RunResources run) {
        this.run = run;
    }

    /** @throws IOException if root or a program is missing; the message says which */
    public static FreezableDisks create(int count) throws IOException {
        if (!UserNamespace.isRoot()) {
            throw new IOException("freezing a disk needs root, because only root can mount one");
        }
        Cluster.requireTools(Set.of(ClusterFeature.DISKS));
        FreezableDisks created = new FreezableDisks(RunResources.claim());
        try {
            for (int number = 1; number <= count; number++) {
                LoopDeviceDisk disk = new LoopDeviceDisk(created.run.path(), "n" + number);
                disk.create();
                created.disks.add(disk);
            }
            return created;
        } catch (IOException | RuntimeException e) {
            created.close();
            throw e;
        }
    }

    /** Returns a data folder on each disk. The folders do not exist yet. */
    public List<Path> dataFolders() {
        return disks.stream().map(LoopDeviceDisk::dataFolder).toList();
    }

    /** Blocks all writes to a disk, counted from 0. A process that is blocked on the disk can't even be killed. */
    public void freeze(int disk) {
        disks.get(disk).hang();
    }

    public void thaw(int disk) throws IOException {
        disks.get(disk).thaw();
    }

    @Override
    public void close() throws IOException {
        run.remove();
    }
}
