package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.List;

/**
 * Isolates each of some nodes for longer than a call's deadline. At the end it resets the program's connections to
 * them, so that a call without a deadline fails too, and a watch breaks while it is behind.
 */
record LongPartitionFault(Cluster cluster, List<Integer> nodes) implements Fault {
    /** A member gives up on a call after 7 s. */
    private static final Duration LASTING = Duration.ofSeconds(10);

    private static final long POLL_MILLIS = 50;

    @Override
    public ProblemList begin() {
        return cluster.cut((from, to) -> nodes.contains(from) || nodes.contains(to));
    }

    @Override
    public ProblemList sustain(long millis) {
        Wait.until(LASTING, POLL_MILLIS, () -> cluster.programs().running().isEmpty());
        return ProblemList.NONE;
    }

    @Override
    public ProblemList end() {
        for (ProgramCopy copy : cluster.programs().running()) {
            copy.link().resetConnectionsTo(nodes);
        }
        return cluster.healNetwork();
    }
}
