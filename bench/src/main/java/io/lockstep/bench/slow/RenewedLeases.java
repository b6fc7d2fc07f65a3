package io.lockstep.bench.slow;

import io.lockstep.bench.lease.LeaseLoad;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Counts the leases that end during or after a fault, although their holders keep trying to renew them. */
final class RenewedLeases {
    static final String REQUIREMENT = "no lease ends";

    private static final int LEASES = 9;
    private static final int TTL_SECONDS = 5;
    private static final int OUTAGE_SECONDS = 7;
    private static final int FOLLOWER_SYNC_MILLIS = 900;
    private static final int FOLLOWER_TTL_SECONDS = 10;
    private static final int FOLLOWER_SECONDS = 30;

    private RenewedLeases() {}

    static Outcome atSlowFollower(SlowCluster cluster) throws IOException, InterruptedException {
        int follower = cluster.follower();
        return measure(cluster, List.of(follower), FOLLOWER_TTL_SECONDS, () -> {
            cluster.slowSyncs(follower, FOLLOWER_SYNC_MILLIS);
            cluster.run(SlowCluster.others(follower), Loads.LIGHT_PUTS.lasting(FOLLOWER_SECONDS));
        });
    }

    static Outcome withStoppedDisks(SlowCluster cluster) throws IOException, InterruptedException {
        // The puts make etcd wait for its disks too; its renewals write nothing.
        return measure(
                cluster,
                SlowCluster.ALL,
                TTL_SECONDS,
                () -> cluster.runDuring(SlowCluster.ALL, Loads.LIGHT_PUTS, () -> {
                    cluster.stopDisks();
                    TimeUnit.SECONDS.sleep(OUTAGE_SECONDS);
                    cluster.heal();
                }));
    }

    /**
     * The leader survives, and one follower returns first. So the leader's longer log usually wins the election. That is the
     * hard case, because only this member has seen the time pass.
     */
    static Outcome withoutMajority(SlowCluster cluster) throws IOException, InterruptedException {
        int survivor = cluster.leader();
        List<Integer> followers = SlowCluster.others(survivor);
        return measure(cluster, List.of(survivor), TTL_SECONDS, () -> {
            cluster.kill(followers);
            TimeUnit.SECONDS.sleep(OUTAGE_SECONDS);
            for (int follower : followers) {
                cluster.restart(List.of(follower));
                cluster.awaitMajority();
            }
        });
    }

    private static Outcome measure(
            SlowCluster cluster, List<Integer> holdersAt, int ttlSeconds, LoadGenerator.Work fault)
            throws IOException, InterruptedException {
        try (LeaseLoad leases = new LeaseLoad(cluster.endpoints(holdersAt), LEASES, ttlSeconds)) {
            leases.grant();
            awaitRenewals(leases, ttlSeconds); // so that the fault meets leases of all ages
            fault.run();
            cluster.heal();
            TimeUnit.SECONDS.sleep(TTL_SECONDS); // a leader may end overdue leases only some time after the fault
            return judge(leases.countEnded());
        }
    }

    private static void awaitRenewals(LeaseLoad leases, int ttlSeconds) {
        if (!Wait.until(Duration.ofSeconds(ttlSeconds), SlowCluster.POLL_MILLIS, () -> leases.renewed() >= LEASES)) {
            throw new LoadFailedException("the leases were not renewed within " + ttlSeconds + " s, before any fault");
        }
    }

    static Outcome judge(long ended) {
        return Outcome.of(ended == 0, "%d of %d leases ended", ended, LEASES);
    }
}
