package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.SharingSite;
import io.lockstep.harness.cluster.SharingSitePair;
import io.lockstep.harness.network.InterSiteLink;
import io.lockstep.harness.process.ProblemList;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Faults of two sites that both write. The step's random number decides which site they hit. */
final class SharedPrefixFaults {
    /**
     * The clock skew: more than the short retentions, and less than the minute by which a peer's clock may be ahead.
     */
    private static final Duration APART = Duration.ofSeconds(5);

    private static final Duration FAR_APART = Duration.ofSeconds(100);

    private SharedPrefixFaults() {}

    static SharingSite site(Cluster cluster, int pick) {
        return SharingSitePair.of(cluster).sites().get(pick % 2);
    }

    /** Applies a fault for a single cluster to one of the sites. */
    static FaultKind.RandomizedFactory atOneSite(FaultKind kind) {
        return (cluster, nodes, pick) -> kind.on(site(cluster, pick).cluster(), pick / 2);
    }

    /** One site can't pull, while the other one still can. */
    static Fault oneWay(Cluster cluster, List<Integer> nodes, int pick) {
        InterSiteLink siteLink = cluster.standby().siteLink();
        return Fault.of(() -> siteLink.cutOneWay(pick % 2 == 0), siteLink::restore);
    }

    /** The wall clocks of one site are ahead or behind. */
    static Fault clocksApart(Cluster cluster, List<Integer> nodes, int pick) {
        Cluster site = site(cluster, pick).cluster();
        return ProcessFaults.wall(pick / 2 % 2 == 0 ? APART : APART.negated()).on(site, site.nodes());
    }

    /**
     * The clocks move so far apart during a cut that the link stops, until an operator accepts the clock that is ahead.
     * One site goes back in time, because after a jump ahead no tombstone would be garbage collected for the rest of
     * the run.
     */
    static Fault clocksFarApart(Cluster cluster, List<Integer> nodes, int pick) {
        SharingSitePair sharing = SharingSitePair.of(cluster);
        SharingSite site = site(cluster, pick);
        long acceptedMillis = site.status().stream()
                .mapToLong(status -> status.getShare().getAcceptedAheadMillis())
                .max()
                .orElse(0);
        Fault behind = ProcessFaults.wall(FAR_APART.plusMillis(acceptedMillis).negated())
                .on(site.cluster(), site.cluster().nodes());
        InterSiteLink siteLink = cluster.standby().siteLink();
        return Fault.of(() -> siteLink.cut().and(behind.begin()), () -> {
            AtomicBoolean stopped = new AtomicBoolean();
            ProblemList repaired = siteLink.restore();
            ProblemList exchanged = sharing.awaitExchange(Nemesis.RECOVERY, (refusing, prefix) -> {
                stopped.set(true);
                refusing.acceptClock(prefix, sharing.peerOf(refusing));
            });
            return repaired.and(exchanged)
                    .and(ProblemList.unless(stopped.get(), "the link did not stop"))
                    .and(behind.end());
        });
    }
}
