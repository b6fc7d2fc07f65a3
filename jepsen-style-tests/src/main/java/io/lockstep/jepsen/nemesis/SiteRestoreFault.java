package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeBackup;
import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.harness.cluster.SharingSite;
import io.lockstep.harness.cluster.SharingSitePair;
import io.lockstep.harness.network.InterSiteLink;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.jepsen.history.SiteRestore;
import io.lockstep.proto.share.Join;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A site that shares prefixes is backed up, continues to work, loses its link and dies. It is then restored from the
 * backup, and the operator turns its links on. It must get back the later writes that had reached its peer. If the peer
 * refuses it at a prefix, the operator makes it join that prefix as a copy.
 */
final class SiteRestoreFault implements Fault {
    private final SharingSitePair sharing;
    private final SharingSite site;
    private final InterSiteLink siteLink;
    private final long fromNanos = System.nanoTime();
    private final Set<SharedPrefix> copied = EnumSet.noneOf(SharedPrefix.class);
    private @Nullable NodeBackup backup;
    private long droppedVersions;
    private long toNanos = Long.MAX_VALUE;

    SiteRestoreFault(Cluster cluster, List<Integer> nodes, int pick) {
        this.sharing = SharingSitePair.of(cluster);
        this.site = SharedPrefixFaults.site(cluster, pick);
        this.siteLink = cluster.standby().siteLink();
    }

    @Override
    public ProblemList begin() throws IOException {
        ProblemList problems = sharing.awaitExchange(Nemesis.RECOVERY, (refused, prefix) -> {});
        if (problems.isEmpty()) {
            backup = NodeBackup.ofRunning(site.cluster(), FaultTarget.leader(site.cluster()));
        }
        return problems;
    }

    @Override
    public ProblemList end() throws IOException {
        if (backup == null) {
            return ProblemList.of("no backup was made");
        }
        Cluster cluster = site.cluster();
        ProblemList cut = siteLink.cut();
        droppedVersions = site.status().stream()
                .mapToLong(status -> status.getShare().getDroppedVersions())
                .sum();
        ProblemList problems = cut.and(cluster.kill(cluster.nodes()))
                .and(siteLink.restore())
                .and(OperatorFaults.restore(cluster, backup, List.of()))
                .and(SharingSitePair.heal(site, Nemesis.RECOVERY));
        ProblemList behind = sharing.awaitExchange(Nemesis.RECOVERY, this::joinAsCopy);
        if (behind.isEmpty()) {
            toNanos = System.nanoTime();
        }
        if (copied.contains(SharedPrefix.LASTING)) {
            cluster.recordViolation(
                    "a restored site was refused, although its peer had garbage collected no tombstone");
        }
        return problems.and(behind);
    }

    /** The link stops at both sites, and may still look stopped just after the repair. */
    private void joinAsCopy(SharingSite stopped, SharedPrefix prefix) {
        if (stopped.equals(site) && !copied.contains(prefix)) {
            site.join(prefix, sharing.peerOf(site), Join.Keys.COPY);
            copied.add(prefix);
        }
    }

    @Override
    public String detail() {
        return ", site " + site.name() + ", joined as a copy at "
                + copied.stream().map(SharedPrefix::text).collect(Collectors.joining(", "));
    }

    @Override
    public List<SiteRestore> restores() {
        return List.of(new SiteRestore(site.name(), fromNanos, toNanos, copied, droppedVersions));
    }
}
