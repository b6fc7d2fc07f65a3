package io.lockstep.jepsen.run;

import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.harness.cluster.Sharing;
import io.lockstep.harness.cluster.SharingSite;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.check.shared.Ending;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Restore;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Waits until two sites that share prefixes have stopped changing, and reads what each of their members holds. */
record FinalSites(Cluster cluster) {
    /** The sites are at rest if nothing changes for this long. It is longer than the short retentions. */
    private static final Duration QUIET = SharedPrefix.BRIEF.retention().plusSeconds(1);

    private static final long READ_MILLIS = 30_000;

    /** Returns the last attempt's state if the sites don't come to rest within the time for a recovery. */
    Ending read(List<Restore> restores, boolean clocksMoved) throws CallException {
        long deadline = System.nanoTime() + Nemesis.RECOVERY.toNanos();
        while (true) {
            List<Ending.Counters> before = counters();
            Pause.millis(QUIET.toMillis());
            List<Ending.Member> members = new ArrayList<>();
            for (int node : cluster.nodesOfAllSites()) {
                members.add(member(node));
            }
            List<Ending.Counters> after = counters();
            if (before.equals(after) || System.nanoTime() - deadline > 0) {
                return new Ending(members, before, after, restores, clocksMoved);
            }
        }
    }

    private Ending.Member member(int node) throws CallException {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            Map<String, String> keys = new TreeMap<>();
            client.perform(new Action.Scan(SharedPrefix.ALL, Consistency.LINEARIZABLE), READ_MILLIS)
                    .versions()
                    .forEach(version -> keys.put(version.key(), version.value()));
            return new Ending.Member(
                    node <= cluster.size() ? SharingSite.FIRST : SharingSite.SECOND,
                    keys,
                    client.perform(new Action.ListConflicts(SharedPrefix.ALL), READ_MILLIS)
                            .rivals());
        }
    }

    private List<Ending.Counters> counters() {
        return Sharing.of(cluster).sites().stream().map(FinalSites::counters).toList();
    }

    private static Ending.Counters counters(SharingSite site) {
        List<Share> shares = site.status().stream().map(ShareStatus::getShare).toList();
        StatusResponse leader = site.cluster()
                .siteOperator()
                .call(MaintenanceGrpc::newBlockingStub, stub -> stub.status(StatusRequest.getDefaultInstance()));
        return new Ending.Counters(
                leader.getHeader().getRevision(),
                leader.getRaftIndex(),
                shares.stream().mapToLong(Share::getSequence).sum(),
                shares.stream().mapToLong(Share::getDroppedVersions).sum(),
                shares.stream().anyMatch(share -> share.getForgotten() > 0));
    }
}
