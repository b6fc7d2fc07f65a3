package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A failover: the leading site is lost with its newest writes, and the standby is promoted. Then the old primary
 * returns, lists the lost writes, becomes a standby, and leads again after a switch.
 */
final class SiteFailoverFault implements Fault {
    /** How long the primary keeps accepting writes after the standby is cut off. */
    private static final int AHEAD_MILLIS = 800;

    /** The first site, which owns the standby and the link to it. */
    private final Cluster sites;
    /** The site that is lost. */
    private final Cluster cluster;

    private final Cluster standby;
    private final boolean dead;
    private final boolean switchesBack;
    private long sharedRevision;
    private long skipped;
    private long sentNanos = Promotion.NEVER;
    private long endedNanos = Promotion.NEVER;
    private long followsNanos = Promotion.NEVER;
    private List<Promotion.Lost> lost = List.of();

    private SiteFailoverFault(Cluster sites, Cluster lost, boolean dead, boolean switchesBack) {
        this.sites = sites;
        this.cluster = lost;
        this.standby = lost == sites ? sites.standby().cluster() : sites;
        this.dead = dead;
        this.switchesBack = switchesBack;
    }

    /** All members of the primary are killed. */
    static Fault dead(Cluster cluster, List<Integer> nodes) {
        return new SiteFailoverFault(cluster, cluster, true, true);
    }

    /** The primary keeps running but is unreachable, so both sites accept writes until the link is back. */
    static Fault unreachable(Cluster cluster, List<Integer> nodes) {
        return new SiteFailoverFault(cluster, cluster, false, true);
    }

    /**
     * The first site is lost and returns as the standby. Then the second one is lost, with no planned switch in
     * between.
     */
    static Fault inARow(Cluster cluster, List<Integer> nodes, int pick) {
        Fault first = new SiteFailoverFault(cluster, cluster, pick % 2 == 0, false);
        Fault second = new SiteFailoverFault(cluster, cluster.standby().cluster(), pick / 2 % 2 == 0, false);
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                return first.begin();
            }

            @Override
            public ProblemList sustain(long millis) throws IOException {
                return first.sustain(millis)
                        .and(first.end())
                        .and(second.begin())
                        .and(second.sustain(millis));
            }

            @Override
            public ProblemList end() throws IOException {
                return second.end();
            }

            @Override
            public List<Promotion> promotions() {
                return Stream.concat(first.promotions().stream(), second.promotions().stream())
                        .toList();
            }

            @Override
            public String detail() {
                return first.detail() + second.detail();
            }
        };
    }

    @Override
    public ProblemList begin() throws IOException {
        ProblemList problems = sites.standby().siteLink().cut();
        Wait.millis(AHEAD_MILLIS);
        if (dead) {
            problems = problems.and(cluster.kill(cluster.nodes()))
                    .and(sites.standby().siteLink().restore());
            sites.recordLoss(false);
        }
        ProblemList promoted = ClusterFaults.retryWithin(Nemesis.RECOVERY, "the standby was not promoted", () -> {
            sentNanos = Math.min(sentNanos, System.nanoTime());
            if (StandbyFaults.role(standby) != Role.LEADS) {
                SiteSwitchClient.of(standby).lead(true);
            }
            return true;
        });
        SiteRecord record = StandbyFaults.status(standby).getRecord();
        sharedRevision = record.getSharedRevision();
        skipped = record.getFirstRevision() - sharedRevision - 1;
        return problems.and(promoted).and(standby.health().awaitWrites(Nemesis.RECOVERY));
    }

    @Override
    public ProblemList end() throws IOException {
        return comeBack().and(switchesBack ? StandbyFaults.switchOver(standby, cluster, false) : ProblemList.NONE);
    }

    @Override
    public List<Promotion> promotions() {
        return sentNanos == Promotion.NEVER
                ? List.of()
                : List.of(new Promotion(
                        sites.size(),
                        standby == sites,
                        sharedRevision,
                        skipped,
                        sentNanos,
                        endedNanos,
                        followsNanos,
                        lost));
    }

    private ProblemList comeBack() throws IOException {
        ProblemList reachable = dead
                ? cluster.start(cluster.nodes())
                : sites.standby().siteLink().restore();
        ProblemList superseded = ClusterFaults.retryWithin(
                Nemesis.RECOVERY,
                "the old primary does not notice the failover",
                () -> StandbyFaults.role(cluster) == Role.SUPERSEDED);
        endedNanos = System.nanoTime();
        Wait.millis(StandbyFaults.HEARD_MILLIS);
        ProblemList listed =
                ClusterFaults.retryWithin(Nemesis.RECOVERY, "the old primary does not list the lost changes", () -> {
                    lost = LostChangesReader.read(
                            cluster.siteAdmin(), sharedRevision + 1, StandbyFaults.revision(cluster));
                    return true;
                });
        ProblemList follows = ClusterFaults.retryWithin(Nemesis.RECOVERY, "the old primary does not follow", () -> {
            if (StandbyFaults.role(cluster) != Role.FOLLOWS) {
                cluster.siteAdmin().ask(client -> client.sites().follow(standby.endpoints(), true));
            }
            return true;
        });
        ProblemList caughtUp = cluster.health().awaitReads(Nemesis.RECOVERY);
        followsNanos = System.nanoTime();
        return reachable.and(superseded).and(listed).and(follows).and(caughtUp);
    }

    @Override
    public String detail() {
        return ", " + lost.size() + " changes lost";
    }
}
