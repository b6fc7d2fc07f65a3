package io.lockstep.jepsen.nemesis;

import io.lockstep.api.AlarmMember;
import io.lockstep.client.ClientException;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.Operator;
import io.lockstep.harness.process.Pause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Disks lose power, fill up, hang, turn read-only, or fail to sync. A node may exit because of that, but it must not
 * give wrong answers.
 */
final class DiskFaults {
    private static final int DISARM_ATTEMPTS = 100;
    private static final int DISARM_RETRY_MILLIS = 200;

    private DiskFaults() {}

    /** A power cut: the processes stop at the same moment, and everything that they have not synced is lost. */
    static Fault power(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cutPower(cluster, nodes), () -> cluster.start(nodes));
    }

    private static String cutPower(Cluster cluster, List<Integer> nodes) throws IOException {
        List<String> problems = new ArrayList<>();
        problems.add(cluster.pause(nodes));
        for (int node : nodes) {
            cluster.disk(node).beforeCut();
        }
        for (int node : nodes) {
            cluster.disk(node).cutPower();
        }
        problems.add(cluster.kill(nodes));
        for (int node : nodes) {
            problems.add(cluster.disk(node).restorePower());
        }
        problems.removeIf(String::isEmpty);
        return String.join(", ", problems);
    }

    static Fault full(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.excuse(nodes);
                    StringBuilder problems = new StringBuilder();
                    for (int node : nodes) {
                        problems.append(cluster.disk(node).fill());
                    }
                    return problems.toString();
                },
                () -> {
                    for (int node : nodes) {
                        cluster.disk(node).empty();
                    }
                    return cluster.start(nodes) + disarm(cluster);
                });
    }

    /**
     * Clears the alarm NOSPACE. It stays until an operator clears it, and is raised again while a member has no space.
     */
    private static String disarm(Cluster cluster) {
        for (int attempt = 0; attempt < DISARM_ATTEMPTS; attempt++) {
            Pause.millis(DISARM_RETRY_MILLIS);
            Operator operator = cluster.operator(1 + attempt % cluster.size());
            try {
                boolean ready = cluster.health().awaitReady(Nemesis.RECOVERY).isEmpty();
                List<AlarmMember> alarms =
                        operator.ask(client -> client.maintenance().alarms()).getAlarmsList();
                if (ready && alarms.isEmpty()) {
                    return "";
                }
                alarms.forEach(
                        alarm -> operator.ask(client -> client.maintenance().disarm(alarm)));
            } catch (ClientException e) {
                // The members have only just restarted, so try again.
            }
        }
        return "alarms do not end";
    }

    static Fault frozen(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    StringBuilder problems = new StringBuilder();
                    for (int node : nodes) {
                        problems.append(cluster.disk(node).freeze());
                    }
                    return problems.toString();
                },
                () -> {
                    for (int node : nodes) {
                        cluster.disk(node).thaw();
                    }
                    return "";
                });
    }

    static Fault readOnly(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.excuse(nodes);
                    StringBuilder problems = new StringBuilder();
                    for (int node : nodes) {
                        problems.append(cluster.disk(node).breakDown());
                    }
                    return problems.toString();
                },
                () -> {
                    cluster.kill(nodes); // some nodes have already exited
                    nodes.forEach(node -> cluster.disk(node).repair());
                    return cluster.start(nodes);
                });
    }

    static FaultKind.Maker slow(long delayMillis) {
        return (cluster, nodes) -> Fault.of(
                () -> {
                    nodes.forEach(node -> cluster.equipment().syncs().delay(cluster.name(node), delayMillis));
                    return "";
                },
                () -> ProcessFaults.restoreSyncs(cluster, nodes));
    }

    static Fault failingSyncs(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    cluster.excuse(nodes);
                    nodes.forEach(node -> cluster.equipment().syncs().fail(cluster.name(node)));
                    return "";
                },
                () -> ProcessFaults.restoreSyncs(cluster, nodes) + cluster.start(nodes));
    }
}
