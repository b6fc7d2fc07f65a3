package io.lockstep.jepsen.run;

import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.harness.cluster.SharingSite;
import io.lockstep.harness.cluster.SharingSitePair;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.check.shared.FinalSiteState;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.SiteRestore;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Waits until two sites that share prefixes have stopped changing, and reads what each of their members holds. */
record FinalSiteStateReader(Cluster cluster) {
    /** The sites are at rest if nothing changes for this long. It is longer than the short retentions. */
    private static final Duration QUIET = SharedPrefix.BRIEF.retention().plusSeconds(1);

    private static final long READ_MILLIS = 30_000;

    /** Returns the last attempt's state if the sites don't come to rest within the time for a recovery. */
    FinalSiteState read(List<SiteRestore> restores, boolean clocksMoved) throws CallException {
        long deadline = System.nanoTime() + Nemesis.RECOVERY.toNanos();
        while (true) {
            List<FinalSiteState.Counters> before = counters();
            Wait.millis(QUIET.toMillis());
            List<FinalSiteState.Member> members = new ArrayList<>();
            for (int node : cluster.nodesOfAllSites()) {
                members.add(member(node));
            }
            List<FinalSiteState.Counters> after = counters();
            if (before.equals(after) || System.nanoTime() - deadline > 0) {
                return new FinalSiteState(members, before, after, restores, clocksMoved);
            }
        }
    }

    private FinalSiteState.Member member(int node) throws CallException {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            Map<String, String> keys = new TreeMap<>();
            client.perform(new Action.Scan(SharedPrefix.ALL, Consistency.LINEARIZABLE), READ_MILLIS)
                    .versions()
                    .forEach(version -> keys.put(version.key(), version.value()));
            return new FinalSiteState.Member(
                    node <= cluster.size() ? SharingSite.FIRST : SharingSite.SECOND,
                    keys,
                    client.perform(new Action.ListConflicts(SharedPrefix.ALL), READ_MILLIS)
                            .rivals());
        }
    }

    private List<FinalSiteState.Counters> counters() {
        return SharingSitePair.of(cluster).sites().stream()
                .map(FinalSiteStateReader::counters)
                .toList();
    }

    private static FinalSiteState.Counters counters(SharingSite site) {
        List<Share> shares = site.status().stream().map(ShareStatus::getShare).toList();
        StatusResponse leader = site.cluster()
                .siteAdmin()
                .call(MaintenanceGrpc::newBlockingStub, stub -> stub.status(StatusRequest.getDefaultInstance()));
        return new FinalSiteState.Counters(
                leader.getHeader().getRevision(),
                leader.getRaftIndex(),
                shares.stream().mapToLong(Share::getSequence).sum(),
                shares.stream().mapToLong(Share::getDroppedVersions).sum(),
                shares.stream().anyMatch(share -> share.getForgotten() > 0));
    }
}
