package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.disk.FsyncFaultInjector;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Faults of processes: they are killed, paused or restarted, or their clocks are wrong. */
final class ProcessFaults {
    private static final long CRASH_MILLIS = 20_000;

    private ProcessFaults() {}

    static Fault kill(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cluster.kill(nodes), () -> cluster.start(nodes));
    }

    static Fault pause(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cluster.pause(nodes), () -> cluster.resume(nodes));
    }

    /** Processes stop themselves at chosen points inside a read, and continue some time later. */
    static Fault stops(Cluster cluster, List<Integer> nodes, int pick) {
        return Fault.sustained(millis -> cluster.stopAtSteps(millis, pick));
    }

    /** A rolling restart, as when an operator installs a new version. */
    static Fault restart(Cluster cluster, List<Integer> nodes) {
        return Fault.sustained(millis -> {
            ProblemList problems = ProblemList.NONE;
            for (int node : nodes) {
                problems = problems.and(cluster.stop(List.of(node)))
                        .and(cluster.start(List.of(node)))
                        .and(cluster.health().awaitReady(Nemesis.RECOVERY));
            }
            return problems;
        });
    }

    /** Crashes the process at an exact point, just before or after an fsync or a rename. */
    static FaultKind.Factory crash(FsyncFaultInjector.CrashPoint point) {
        return (cluster, nodes) -> Fault.of(
                () -> {
                    cluster.allowExit(nodes);
                    nodes.forEach(node -> cluster.injectors().fsyncFaults().crash(cluster.name(node), point));
                    return awaitCrash(cluster, nodes, point);
                },
                () -> restoreSyncs(cluster, nodes).and(cluster.start(nodes)));
    }

    static ProblemList awaitCrash(Cluster cluster, List<Integer> nodes, FsyncFaultInjector.CrashPoint point) {
        for (long waited = 0; nodes.stream().anyMatch(cluster::isAlive); waited += 10) {
            if (waited > CRASH_MILLIS) {
                return ProblemList.of("not all of nodes " + nodes + " reached the crash point " + point);
            }
            Wait.millis(10);
        }
        return ProblemList.NONE;
    }

    static ProblemList restoreSyncs(Cluster cluster, List<Integer> nodes) throws IOException {
        return ProblemList.ofEach(
                nodes, node -> cluster.injectors().fsyncFaults().restore(cluster.name(node)));
    }

    /**
     * Makes clocks run at this rate, and partitions their nodes, which must then judge their staleness by the clock
     * alone.
     */
    static FaultKind.Factory clockRate(double rate) {
        return (cluster, nodes) -> {
            Fault apart = NetworkFaults.partition(cluster, nodes);
            return Fault.of(
                    () -> runClocks(cluster, nodes, rate).and(apart.begin()),
                    () -> apart.end().and(runClocks(cluster, nodes, 1)));
        };
    }

    /** Makes clocks run at this rate, without a partition. */
    static FaultKind.Factory clockRateWhileConnected(double rate) {
        return (cluster, nodes) -> Fault.of(() -> runClocks(cluster, nodes, rate), () -> runClocks(cluster, nodes, 1));
    }

    private static ProblemList runClocks(Cluster cluster, List<Integer> nodes, double rate) throws IOException {
        return ProblemList.ofEach(nodes, node -> cluster.injectors().clocks().setRate(cluster.name(node), rate));
    }

    /** Makes wall clocks jump ahead or back. No guarantee may depend on the wall clock. */
    static FaultKind.Factory wall(Duration ahead) {
        return (cluster, nodes) ->
                Fault.of(() -> setWalls(cluster, nodes, ahead), () -> setWalls(cluster, nodes, Duration.ZERO));
    }

    private static ProblemList setWalls(Cluster cluster, List<Integer> nodes, Duration ahead) throws IOException {
        return ProblemList.ofEach(nodes, node -> cluster.injectors().clocks().setWall(cluster.name(node), ahead));
    }
}
