package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Members get a quarter of a core each. A fault has begun once they serve, so that later calls must succeed. */
final class CpuFaults {
    private static final int MILLICORES = 250;
    private static final Duration START = Duration.ofMinutes(2);

    private CpuFaults() {}

    static Fault warm(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> limit(cluster, nodes), () -> restore(cluster, nodes));
    }

    /** The members are killed, and start under the limit. */
    static Fault young(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> limit(cluster, nodes)
                        .and(cluster.kill(nodes))
                        .and(cluster.start(nodes))
                        .and(cluster.health().awaitWrites(START)),
                () -> restore(cluster, nodes));
    }

    /** The leader is paused or killed under the limit. */
    static Fault withLeaderLoss(Cluster cluster, List<Integer> nodes, int pick) {
        FaultKind kind = pick % 2 == 0 ? FaultKind.PAUSE_LEADER : FaultKind.KILL_LEADER;
        Fault loss = kind.on(cluster, pick);
        Fault election = Fault.of(
                () -> loss.begin().and(cluster.health().awaitWritesOfMajority(Nemesis.RECOVERY, kind.writeTimeout())),
                loss::end);
        return new CombinedFault(warm(cluster, nodes), election, kind.label());
    }

    private static ProblemList limit(Cluster cluster, List<Integer> nodes) throws IOException {
        nodes.forEach(node -> cluster.injectors().cpuLimit(node).limit(MILLICORES));
        return ProblemList.ofEach(
                nodes, node -> cluster.injectors().cpuLimit(node).verify());
    }

    private static ProblemList restore(Cluster cluster, List<Integer> nodes) throws IOException {
        return ProblemList.ofEach(
                nodes, node -> cluster.injectors().cpuLimit(node).restore());
    }
}
