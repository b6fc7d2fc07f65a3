package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.serve.propose.ReplicatedLog.Leadership;
import io.lockstep.node.state.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member has led for ten minutes, and has just renewed 10,000 leases of 10 s. */
class ReconnectGraceTest {
    private long nowNanos;
    private int returned;
    private final FakeLeaseCluster cluster = new FakeLeaseCluster();
    private final LeaseClock clock = new LeaseClock(() -> nowNanos);
    private final LeaseAgeSync sync = new LeaseAgeSync(clock, cluster, Duration.ofMillis(100), nowNanos);
    private final FakeLeaseCluster follower = new FakeLeaseCluster();
    private final LeaseAgeSync followerSync =
            new LeaseAgeSync(new LeaseClock(() -> nowNanos), follower, Duration.ofMillis(100), nowNanos);

    /** The members in whose queues the holders wait. */
    private List<FakeLeaseCluster> crowded = List.of();

    @BeforeEach
    void grant() {
        cluster.leadership = new Leadership(1, 5, true);
        follower.sentNotices = kind -> cluster.receivers.get(kind).accept(nowNanos);
        secondsUntilAnExpiry(0, 0);
        IntStream.range(0, 10_000).forEach(id -> clock.begins(new Lease(id, 10, 1, 0)));
    }

    /** Lets holders return at this rate, for at most ten minutes. */
    private int secondsUntilAnExpiry(int perSecond, int holders) {
        int seconds = 0;
        for (; seconds < 600 && clock.overdue(1).isEmpty(); seconds++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            crowded.forEach(member -> member.hasWaitingCrowd = returned < holders);
            followerSync.onTick(nowNanos);
            sync.onTick(nowNanos);
            returned = Math.min(holders, returned + perSecond);
            IntStream.range(0, returned).forEach(id -> clock.begins(new Lease(id, 10, 1, 1)));
        }
        return seconds;
    }

    @Test
    void crowd_ofALostMember_keepsItsLeasesUntilItIsBack() {
        crowded = List.of(cluster);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(50, 1_500)).isEqualTo(30 + 10 + 1);
        assertThat(sync.extender().crowdGracesTotal()).isOne();
    }

    @Test
    void crowd_atAFollower_keepsItsLeasesToo() {
        crowded = List.of(follower);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(50, 1_500)).isEqualTo(30 + 10 + 1);
    }

    @Test
    void crowd_thatHasPassedTheQueues_keepsItsLeasesWhileItRenewsOverdueOnes() {
        cluster.reachableVoters--;
        pass(5);
        cluster.hasWaitingCrowd = true;
        pass(2);
        cluster.hasWaitingCrowd = false;

        assertThat(secondsUntilAnExpiry(50, 1_500)).isEqualTo(30 + 10 + 1);
        assertThat(sync.extender().crowdGracesTotal()).isOne();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            sync.onTick(nowNanos);
        }
    }

    @Test
    void crowd_thatIsServedSoon_delaysNoExpiry() {
        crowded = List.of(cluster);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(500, 1_500)).isBetween(10, 11);
    }

    @Test
    void crowd_thatNeverEnds_hasTwoMinutes() {
        crowded = List.of(cluster);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(10, 10_000)).isBetween(120, 121);
    }

    @Test
    void lateHolders_thatWaitInNoQueue_delayNoExpiry() {
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(50, 10_000)).isBetween(10, 11);
        assertThat(sync.extender().crowdGracesTotal()).isZero();
    }

    @Test
    void crowd_withoutALostMember_delaysNoExpiry() {
        crowded = List.of(cluster);
        assertThat(secondsUntilAnExpiry(50, 10_000)).isBetween(10, 11);
    }
}
