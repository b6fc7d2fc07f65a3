package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.network.InterSiteLink;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusResponse;
import java.io.IOException;
import java.util.List;

/**
 * Faults of a standby, and of the link between two sites. After each fault, the first site leads again and the second
 * one follows.
 */
final class StandbyFaults {
    /** The wait before a site discards history, so that the recording watches can receive that history first. */
    static final int HEARD_MILLIS = 1_000;

    /** The least number of revisions that a standby must miss before its source compacts them. */
    private static final int REVISIONS_AWAY = 20;

    private StandbyFaults() {}

    /** The sites don't reach each other. */
    static Fault cut(Cluster cluster, List<Integer> nodes) {
        InterSiteLink siteLink = cluster.standby().siteLink();
        return Fault.of(siteLink::cut, siteLink::restore);
    }

    /** Packets between the sites take longer. */
    static Fault slow(Cluster cluster, List<Integer> nodes) {
        InterSiteLink siteLink = cluster.standby().siteLink();
        return Fault.of(siteLink::slowDown, siteLink::restore);
    }

    /** Applies a fault for a single cluster to the standby. */
    static FaultKind.RandomizedFactory atStandby(FaultKind kind) {
        return (cluster, nodes, pick) -> kind.on(cluster.standby().cluster(), pick);
    }

    /**
     * Switches to the standby and back, under load. In one of the two switches the operator disappears halfway, so the
     * new site has to complete the switch by itself.
     */
    static Fault switched(Cluster cluster, List<Integer> nodes, int pick) {
        Cluster other = cluster.standby().cluster();
        boolean firstAlone = pick % 2 == 0;
        return Fault.of(() -> switchOver(cluster, other, firstAlone), () -> switchOver(other, cluster, !firstAlone));
    }

    /**
     * Switches the leading role from one site to another.
     *
     * @param alone whether the new site must begin to lead by itself, without a request, once the old one has yielded
     */
    static ProblemList switchOver(Cluster from, Cluster to, boolean alone) throws IOException {
        ProblemList yielded = ClusterFaults.retryWithin(Nemesis.RECOVERY, "a site does not yield", () -> {
            if (role(from) == Role.LEADS) {
                SiteSwitchClient.of(from).yieldTo(site(to));
            }
            return true;
        });
        ProblemList leads = ClusterFaults.retryWithin(Nemesis.RECOVERY, "the other site does not begin to lead", () -> {
            if (!alone && role(to) != Role.LEADS) {
                SiteSwitchClient.of(to).lead(false);
            }
            return role(to) == Role.LEADS;
        });
        boolean writes = to.health().awaitAnyWrite(Nemesis.RECOVERY);
        return yielded.and(leads).and(ProblemList.unless(writes, "the new leading site accepts no write"));
    }

    static SiteStatusResponse status(Cluster cluster) {
        return SiteSwitchClient.of(cluster).status();
    }

    static Role role(Cluster cluster) {
        return status(cluster).getRecord().getRole();
    }

    static Site site(Cluster cluster) {
        return Site.newBuilder()
                .setClusterId(status(cluster).getHeader().getClusterId())
                .addAllEndpoints(cluster.urls())
                .build();
    }

    /** Returns the highest revision that any member reports, or 0 if none answers. */
    static long revision(Cluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> cluster.health().status(node).stream())
                .mapToLong(NodeStatus::revision)
                .max()
                .orElse(0);
    }

    /**
     * Keeps the standby down until its source has compacted the revisions that it needs, so it must copy the whole
     * source.
     */
    static Fault away(Cluster cluster, List<Integer> nodes) {
        Cluster standby = cluster.standby().cluster();
        return new Fault() {
            private long behind;

            @Override
            public ProblemList begin() {
                behind = revision(standby);
                return standby.kill(standby.nodes());
            }

            @Override
            public ProblemList sustain(long millis) throws IOException {
                Wait.millis(millis);
                ProblemList written = ClusterFaults.retryWithin(
                        Nemesis.RECOVERY,
                        "too little was written while the standby was away",
                        () -> revision(cluster) >= behind + REVISIONS_AWAY);
                long compacted = revision(cluster);
                Wait.millis(HEARD_MILLIS);
                cluster.compact(FaultTarget.leader(cluster), compacted);
                return written;
            }

            @Override
            public ProblemList end() throws IOException {
                long startedNanos = System.nanoTime();
                ProblemList problems = standby.start(standby.nodes())
                        .and(ClusterFaults.retryWithin(
                                Nemesis.RECOVERY, "the standby came back without a copy", () -> copies(standby) > 0))
                        .and(standby.health().awaitReads(Nemesis.RECOVERY));
                cluster.recordCompaction(
                        revision(cluster), startedNanos); // the standby has no history from before its copy
                return problems;
            }
        };
    }

    /** Returns how many full copies the standby's members have made since they were started. */
    private static long copies(Cluster standby) {
        return standby.nodes().stream()
                .mapToLong(node -> new SiteSwitchClient(standby.admin(node))
                        .status()
                        .getLink()
                        .getCopies())
                .sum();
    }
}
