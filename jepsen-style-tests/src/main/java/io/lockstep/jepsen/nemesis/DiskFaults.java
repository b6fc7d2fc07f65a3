package io.lockstep.jepsen.nemesis;

import io.lockstep.api.AlarmMember;
import io.lockstep.client.ClientException;
import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Disks lose power, fill up, hang, turn read-only, or fail to sync. A node may exit because of that, but it must not
 * give wrong responses.
 */
final class DiskFaults {
    private static final int DISARM_ATTEMPTS = 100;
    private static final int DISARM_RETRY_MILLIS = 200;

    private DiskFaults() {}

    /** A power cut: the processes stop at the same moment, and everything that they have not synced is lost. */
    static Fault power(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cutPower(cluster, nodes), () -> cluster.start(nodes));
    }

    private static ProblemList cutPower(Cluster cluster, List<Integer> nodes) throws IOException {
        ProblemList paused = cluster.pause(nodes);
        for (int node : nodes) {
            cluster.disk(node).beforeCut();
        }
        for (int node : nodes) {
            cluster.disk(node).cutPower();
        }
        return paused.and(cluster.kill(nodes))
                .and(ProblemList.ofEach(nodes, node -> cluster.disk(node).restorePower()));
    }

    static Fault full(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.allowExit(nodes);
                    return ProblemList.ofEach(nodes, node -> cluster.disk(node).fill());
                },
                () -> {
                    for (int node : nodes) {
                        cluster.disk(node).freeSpace();
                    }
                    return cluster.start(nodes).and(disarm(cluster));
                });
    }

    /**
     * Clears the alarm NOSPACE. It stays until an operator clears it, and is raised again while a member has no space.
     */
    private static ProblemList disarm(Cluster cluster) {
        for (int attempt = 0; attempt < DISARM_ATTEMPTS; attempt++) {
            Wait.millis(DISARM_RETRY_MILLIS);
            AdminClient admin = cluster.admin(1 + attempt % cluster.size());
            try {
                boolean ready = cluster.health().awaitReady(Nemesis.RECOVERY).isEmpty();
                List<AlarmMember> alarms =
                        admin.ask(client -> client.maintenance().alarms()).getAlarmsList();
                if (ready && alarms.isEmpty()) {
                    return ProblemList.NONE;
                }
                alarms.forEach(alarm -> admin.ask(client -> client.maintenance().disarm(alarm)));
            } catch (ClientException e) {
                // The members have only just restarted, so try again.
            }
        }
        return ProblemList.of("the alarms could not be cleared after the disk had space again");
    }

    static Fault frozen(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> ProblemList.ofEach(nodes, node -> cluster.disk(node).freeze()), () -> {
                    for (int node : nodes) {
                        cluster.disk(node).thaw();
                    }
                    return ProblemList.NONE;
                });
    }

    static Fault readOnly(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.allowExit(nodes);
                    return ProblemList.ofEach(nodes, node -> cluster.disk(node).makeReadOnly());
                },
                () -> {
                    cluster.kill(nodes); // some nodes have already exited
                    nodes.forEach(node -> cluster.disk(node).repair());
                    return cluster.start(nodes);
                });
    }

    static FaultKind.Factory slow(long delayMillis) {
        return (cluster, nodes) -> Fault.of(
                () -> {
                    nodes.forEach(node -> cluster.injectors().slowSyncs().delay(node, Duration.ofMillis(delayMillis)));
                    return ProblemList.NONE;
                },
                () -> ProblemList.ofEach(nodes, cluster.injectors().slowSyncs()::restore));
    }

    static Fault failingSyncs(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.allowExit(nodes);
                    nodes.forEach(node -> cluster.injectors().fsyncFaults().fail(cluster.name(node)));
                    return ProblemList.NONE;
                },
                () -> ProcessFaults.restoreSyncs(cluster, nodes).and(cluster.start(nodes)));
    }
}
