package io.lockstep.jepsen.nemesis;

import io.lockstep.jepsen.client.SiteOperator;
import io.lockstep.jepsen.cluster.Cluster;
import io.lockstep.jepsen.cluster.Pause;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.io.IOException;
import java.util.List;

/**
 * The site that leads is lost with its newest writes, and the standby is promoted. Then the old one returns, says what the other lacks,
 * becomes its standby, and takes over again.
 */
final class LostSite implements Fault {
    /** So long it writes what the standby does not hear of. */
    private static final int AHEAD_MILLIS = 800;

    private final Cluster cluster;
    private final Cluster standby;
    private final boolean dead;
    private long sharedRevision;
    private long skipped;
    private long sentNanos = Promotion.NEVER;
    private long endedNanos = Promotion.NEVER;
    private long followsNanos = Promotion.NEVER;
    private List<Promotion.Lost> lost = List.of();

    private LostSite(Cluster cluster, boolean dead) {
        this.cluster = cluster;
        this.standby = cluster.standby().cluster();
        this.dead = dead;
    }

    /** All of its members die. */
    static Fault dead(Cluster cluster, List<Integer> nodes) {
        return new LostSite(cluster, true);
    }

    /** It lives on and can't be reached: until the sites hear each other again, both take writes. */
    static Fault unreachable(Cluster cluster, List<Integer> nodes) {
        return new LostSite(cluster, false);
    }

    @Override
    public String begin() throws IOException {
        String problems = cluster.standby().cable().cut();
        Pause.millis(AHEAD_MILLIS);
        if (dead) {
            problems += cluster.kill(cluster.nodes());
            problems += cluster.standby().cable().mend();
        }
        problems += ClusterFaults.within(Nemesis.RECOVERY, "the standby was not promoted", () -> {
            sentNanos = Math.min(sentNanos, System.nanoTime());
            if (SiteFaults.role(standby) != Role.LEADS) {
                try (SiteOperator operator = standby.siteOperator()) {
                    var unused = operator.lead(true);
                }
            }
            return true;
        });
        SiteRecord record = SiteFaults.status(standby).getRecord();
        sharedRevision = record.getSharedRevision();
        skipped = record.getFirstRevision() - sharedRevision - 1;
        return problems + standby.health().awaitWrites(Nemesis.RECOVERY);
    }

    @Override
    public String end() throws IOException {
        try {
            return comeBack() + SiteFaults.handOver(standby, cluster, false);
        } finally {
            if (sentNanos != Promotion.NEVER) {
                cluster.standby()
                        .promoted(new Promotion(
                                cluster.size(), sharedRevision, skipped, sentNanos, endedNanos, followsNanos, lost));
            }
        }
    }

    private String comeBack() throws IOException {
        String problems = dead
                ? cluster.start(cluster.nodes())
                : cluster.standby().cable().mend();
        problems += ClusterFaults.within(
                Nemesis.RECOVERY,
                "the old primary does not notice that another site has taken over",
                () -> SiteFaults.role(cluster) == Role.SUPERSEDED);
        endedNanos = System.nanoTime();
        Pause.millis(SiteFaults.HEARD_MILLIS);
        problems += ClusterFaults.within(Nemesis.RECOVERY, "the old primary does not say what is lost", () -> {
            try (SiteOperator operator = cluster.siteOperator()) {
                lost = operator.changes(sharedRevision + 1, SiteFaults.revision(cluster));
            }
            return true;
        });
        problems += ClusterFaults.within(Nemesis.RECOVERY, "the old primary does not follow", () -> {
            if (SiteFaults.role(cluster) != Role.FOLLOWS) {
                try (SiteOperator operator = cluster.siteOperator()) {
                    operator.follow(standby.urls(), true);
                }
            }
            return true;
        });
        problems += cluster.health().awaitReads(Nemesis.RECOVERY);
        followsNanos = System.nanoTime();
        return problems;
    }

    @Override
    public String detail() {
        return ", " + lost.size() + " changes lost";
    }
}
