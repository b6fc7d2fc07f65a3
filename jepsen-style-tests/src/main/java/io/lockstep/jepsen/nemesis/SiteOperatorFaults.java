package io.lockstep.jepsen.nemesis;

import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.harness.cluster.ClientPortFirewall;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeBackup;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * An operator's emergency actions on one of two sites. No write may be lost, and in the end the first site leads again.
 */
final class SiteOperatorFaults {
    private SiteOperatorFaults() {}

    /** The standby dies, and is restored with {@code --follow} from the data directory of one of its members. */
    static Fault standbyRestored(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        return Fault.of(
                () -> standby.kill(standby.nodes()),
                () -> OperatorFaults.restore(standby, NodeBackup.newestOfStopped(standby), cluster.urls()));
    }

    /**
     * The standby dies, and is restored with {@code --follow} from a backup of its source, which keeps accepting
     * writes.
     */
    static Fault standbySeeded(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        return Fault.of(
                () -> standby.kill(standby.nodes()),
                () -> OperatorFaults.restore(standby, NodeBackup.ofRunning(cluster, nodes.get(0)), cluster.urls()));
    }

    /** The standby loses all disks, and leads an empty store until it is made to follow again. */
    static Fault standbyWiped(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        long beganNanos = System.nanoTime();
        return Fault.of(() -> startEmpty(standby), () -> {
            ProblemList problems;
            AdminClient admin =
                    new AdminClient(standby.host(1) + ":" + ClientPortFirewall.OPERATOR_PORT, AdminClient.SITE_TIMEOUT);
            try {
                ProblemList follows =
                        ClusterFaults.retryWithin(Nemesis.RECOVERY, "the empty standby does not follow", () -> {
                            admin.ask(client -> client.sites().follow(cluster.endpoints(), false));
                            return true;
                        });
                problems = follows.and(awaitReadsOfOperator(standby));
            } finally {
                new ClientPortFirewall(standby).open();
            }
            cluster.recordCompaction(
                    StandbyFaults.revision(cluster), beganNanos); // the standby has no history from before its copy
            return problems;
        });
    }

    /**
     * Bootstraps a site again without its data, under its old cluster id. It is now a different store, so clients must
     * not reach it; only the operator and the other site may.
     */
    static ProblemList startEmpty(Cluster site) throws IOException {
        List<Integer> running = site.nodes().stream().filter(site::isAlive).toList();
        ProblemList killed = site.kill(running);
        new ClientPortFirewall(site).closeToClients();
        for (int node : site.nodes()) {
            site.wipe(node);
        }
        for (int node : site.nodes()) {
            Map<String, String> settings = new HashMap<>(OperatorFaults.AS_NEW);
            settings.put(
                    "--listen-client-urls",
                    site.urls().get(node - 1) + ",http://" + site.host(node) + ":" + ClientPortFirewall.OPERATOR_PORT);
            site.start(node, settings);
        }
        return killed.and(awaitReadsOfOperator(site));
    }

    private static ProblemList awaitReadsOfOperator(Cluster site) throws IOException {
        return ProblemList.ofEach(site.nodes(), node -> {
            try (NodeProbe probe = new NodeProbe(site.host(node), ClientPortFirewall.OPERATOR_PORT)) {
                return ClusterFaults.retryWithin(
                        Nemesis.RECOVERY, "wiped n" + node + " answers no read", probe::answersRead);
            }
        });
    }

    /** The first site yields, but the standby can't reach it and so can't lead. The operator aborts the switch. */
    static Fault switchAborted(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        ClientPortFirewall firewall = new ClientPortFirewall(cluster);
        return Fault.of(
                () -> ClusterFaults.retryWithin(Nemesis.RECOVERY, "a site does not yield", () -> {
                    if (StandbyFaults.role(cluster) == Role.LEADS) {
                        // A site refuses to yield to a standby that has lost contact. So each attempt first lets the
                        // standby reconnect, and blocks it just before the request.
                        firewall.open();
                        standby.health().awaitReads(Nemesis.RECOVERY);
                        Site successor = StandbyFaults.site(standby);
                        SiteSwitchClient leader = SiteSwitchClient.of(cluster);
                        firewall.closeTo(standby);
                        leader.yieldTo(successor);
                    }
                    return true;
                }),
                () -> {
                    try {
                        return abort(cluster, standby);
                    } finally {
                        firewall.open();
                    }
                });
    }

    private static ProblemList abort(Cluster cluster, Cluster standby) {
        if (StandbyFaults.role(cluster) == Role.LEADS || StandbyFaults.role(standby) == Role.LEADS) {
            return ProblemList.of("no switch was under way");
        }
        try (KvClient here = clientOf(cluster);
                KvClient there = clientOf(standby)) {
            return ClusterFaults.retryWithin(Nemesis.RECOVERY, "the switch is not aborted", () -> {
                try {
                    return StandbyFaults.role(cluster) == Role.LEADS
                            || here.sites().abortSwitch(there).join().role() == SiteStatus.Role.LEADS;
                } catch (CompletionException e) {
                    throw new IOException(e.getMessage(), e);
                }
            });
        }
    }

    private static KvClient clientOf(Cluster site) {
        return KvClient.builder().endpoints(site.endpoints()).build();
    }
}
