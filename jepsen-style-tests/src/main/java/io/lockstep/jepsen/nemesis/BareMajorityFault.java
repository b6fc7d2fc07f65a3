package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.util.List;

/**
 * Kills so many followers that the leader needs all the others. One of those is then paused or slow, while it forwards writes of several
 * sizes. The writes change no key, so they suit any workload.
 */
final class BareMajorityFault implements Fault {
    /** One packet, several, and many frames of HTTP/2. Each size has its own writer. */
    private static final List<Integer> WRITE_BYTES = List.of(500, 20_000, 20_000, 200_000);

    private static final long WRITE_PAUSE_MILLIS = 40;
    private static final long RUNNING_MILLIS = 2_000;
    /** Long enough for the leader to step down. */
    private static final long PAUSED_MILLIS = 2_000;

    private final Cluster cluster;
    private final int needed;
    private final List<Integer> killed;
    private final Fault second;
    private final BackgroundThreadGroup writers = new BackgroundThreadGroup();

    private BareMajorityFault(Cluster cluster, int needed, Fault second) {
        int leader = FaultTarget.leader(cluster);
        this.cluster = cluster;
        this.needed = needed;
        this.killed = SlowFaults.others(cluster, needed).stream()
                .filter(node -> node != leader)
                .limit((cluster.size() - 1) / 2)
                .toList();
        this.second = second;
    }

    /** @param second hits the follower that stays */
    static FaultKind.Factory with(FaultKind.Factory second) {
        return (cluster, nodes) -> new BareMajorityFault(cluster, nodes.get(0), second.on(cluster, nodes));
    }

    /** Pauses the member again and again, each time after the cluster has recovered. */
    static Fault pauses(Cluster cluster, List<Integer> nodes) {
        return Fault.sustained(millis -> {
            long endNanos = System.nanoTime() + millis * 1_000_000;
            ProblemList problems = ProblemList.NONE;
            while (problems.isEmpty() && System.nanoTime() - endNanos < 0) {
                Wait.millis(RUNNING_MILLIS);
                problems = cluster.pause(nodes);
                Wait.millis(PAUSED_MILLIS);
                problems = problems.and(cluster.resume(nodes));
                cluster.health().awaitAnyWrite(Nemesis.RECOVERY);
            }
            return problems;
        });
    }

    @Override
    public ProblemList begin() throws IOException {
        for (int bytes : WRITE_BYTES) {
            writers.repeat(
                    "writes-of-" + bytes,
                    WRITE_PAUSE_MILLIS + bytes / 1_000,
                    () -> cluster.health().padLog(needed, 1, bytes));
        }
        return cluster.kill(killed).and(second.begin());
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        return second.sustain(millis);
    }

    @Override
    public ProblemList end() throws IOException {
        writers.join(System.nanoTime() + Nemesis.RECOVERY.toNanos());
        return Fault.attempt(second::end).and(cluster.start(killed));
    }

    @Override
    public String detail() {
        return " with " + Nemesis.names(killed) + " down";
    }
}
