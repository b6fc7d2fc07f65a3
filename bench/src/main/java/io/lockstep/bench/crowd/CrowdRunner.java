package io.lockstep.bench.crowd;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs loads of crowds on one system, in the order of {@link CrowdLoad}. They share a cluster until one fails. */
public final class CrowdRunner implements AutoCloseable {
    private final SystemUnderTest system;
    private final Path folder;
    private final int warmupSeconds;
    private final int seconds;
    private @Nullable CrowdCluster cluster;
    private int runs;

    /**
     * @param warmupSeconds how long each load is repeated before it is measured
     * @param seconds the duration of a load with a greedy client
     */
    public CrowdRunner(SystemUnderTest system, Path folder, int warmupSeconds, int seconds) {
        this.system = system;
        this.folder = folder;
        this.warmupSeconds = warmupSeconds;
        this.seconds = seconds;
    }

    /** @throws LoadFailedException if the load can't be prepared, or a member ends or runs out of memory */
    CrowdResult run(CrowdLoad load, int clients) throws IOException, InterruptedException {
        try {
            if (cluster == null) {
                cluster = CrowdCluster.plain(system, system.members(), folder);
            }
            long warmNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmupSeconds);
            while (System.nanoTime() - warmNanos < 0) {
                runOnce(cluster, load, clients, 1);
            }
            cluster.members().settle();
            return runOnce(cluster, load, clients, seconds);
        } catch (LoadFailedException | LoopbackCluster.Failure e) {
            close();
            throw new LoadFailedException(String.valueOf(e.getMessage()));
        }
    }

    private CrowdResult runOnce(CrowdCluster on, CrowdLoad load, int clients, int length) throws IOException {
        runs++;
        try (Crowd crowd = on.newCrowd()) {
            CrowdResult result = load.run(new CrowdRun(on, crowd, Requests.HOME + runs + "/"), clients, length);
            if (on.outOfMemory() > 0) {
                throw new LoadFailedException("a member ran out of memory");
            }
            return result;
        }
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }
}
