package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        cluster.leadership = new RaftLeadership(1, 5, true);
        follower.sentNotices = (kind, payload) -> cluster.receivers.get(kind).accept(payload, nowNanos);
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
    void crowd_thatRenewsNoLease_delaysAnExpiryByFiveSeconds() {
        crowded = List.of(cluster);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(0, 1)).isEqualTo(10 + 5);
    }

    @Test
    void crowd_thatRenewsNoLease_atAFollowerOfRelease080_delaysAnExpiryByFiveSeconds() {
        crowded = List.of(follower);
        follower.sentNotices = (kind, payload) -> cluster.receivers.get(kind).accept(ByteString.EMPTY, nowNanos);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(0, 1)).isEqualTo(10 + 5);
    }

    @Test
    void crowd_thatStaysAfterTheLastOverdueRenewal_prolongsNothing() {
        cluster.hasWaitingCrowd = true;
        cluster.reachableVoters--;
        pass(12);
        clock.begins(new Lease(0, 10, 1, 1));

        assertThat(secondsUntilAnExpiry(0, 0)).isEqualTo(10 + 1);
    }

    @Test
    void overdueRenewal_rightAfterTheLoss_stopsExpiryForTenSeconds() {
        pass(9);
        cluster.hasWaitingCrowd = true;
        cluster.reachableVoters--;
        pass(2);
        clock.begins(new Lease(0, 10, 1, 1));

        assertThat(secondsUntilAnExpiry(0, 0)).isEqualTo(10 + 1);
    }

    /** The holders may be the last in the queues, behind clients without leases. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crowd_thatWaitsLong_delaysAnExpiryByTheWaitInBothQueues(boolean atAFollower) {
        crowded = List.of(atAFollower ? follower : cluster);
        crowded.get(0).crowdWaitNanos = TimeUnit.SECONDS.toNanos(20);
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(0, 1)).isEqualTo(10 + 5 + 2 * 20);
    }

    @Test
    void longWait_ofAnEarlierGrace_delaysNoExpiry() {
        cluster.reachableVoters--;
        cluster.hasWaitingCrowd = true;
        cluster.crowdWaitNanos = TimeUnit.SECONDS.toNanos(20);
        pass(1);
        cluster.hasWaitingCrowd = false;
        cluster.crowdWaitNanos = 0;
        pass(3);

        crowded = List.of(cluster);
        assertThat(secondsUntilAnExpiry(0, 1)).isEqualTo(10 + 5 - 4);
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
