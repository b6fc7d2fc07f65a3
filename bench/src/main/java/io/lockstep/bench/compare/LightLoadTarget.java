package io.lockstep.bench.compare;

import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.RunLatencies;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One system of a {@link LightLoadComparison}, with a connection to its leader and one to a follower. */
final class LightLoadTarget implements AutoCloseable {
    /** etcd commits its database up to 0.1 s after a put. This pause keeps that work out of the other system's turn. */
    private static final long PAUSE_MILLIS = 120;

    /** A turn at the leader and one at the follower, and the CPU time of all members for both. */
    record Visit(RunLatencies leader, RunLatencies follower, double cpuSeconds) {
        RunLatencies both() {
            return leader.plus(follower);
        }
    }

    private final SystemUnderTest system;
    private final LoopbackCluster cluster;
    private final int leader;
    private final LoadClient atLeader;
    private final LoadClient atFollower;
    private long seed;

    LightLoadTarget(SystemUnderTest system, LoopbackCluster cluster) throws IOException, InterruptedException {
        this.system = system;
        this.cluster = cluster;
        this.leader = system.leaderOf(cluster);
        this.atLeader = connect(leader);
        try {
            this.atFollower = connect((leader + 1) % cluster.endpoints().size());
        } catch (LoadFailedException e) {
            atLeader.close();
            throw e;
        }
    }

    private LoadClient connect(int member) throws IOException {
        return system.connectLean(List.of(cluster.endpoints().get(member)));
    }

    Visit visit(LoadSpec load, Duration each) throws IOException, InterruptedException {
        double before = cluster.usage().cpuSeconds();
        RunLatencies first = new LoadGenerator(atLeader).turn(load.reseeded(++seed), each);
        RunLatencies second = new LoadGenerator(atFollower).turn(load.reseeded(++seed), each);
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        return new Visit(first, second, cluster.usage().cpuSeconds() - before);
    }

    LoopbackCluster cluster() {
        return cluster;
    }

    double residentMiBOfAMember() throws IOException {
        return (double) cluster.usage().residentMiB() / cluster.endpoints().size();
    }

    void requireSameLeader() {
        if (system.leaderOf(cluster) != leader) {
            throw new LoadFailedException("a leader has changed, so the roles are mixed: repeat the run");
        }
    }

    @Override
    public void close() {
        atLeader.close();
        atFollower.close();
    }
}
