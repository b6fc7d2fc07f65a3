package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.serve.propose.ReplicatedLog.Leadership;
import io.lockstep.node.state.lease.Lease;
import java.time.Duration;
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

    @BeforeEach
    void grant() {
        cluster.leadership = new Leadership(1, 5, true);
        secondsUntilAnExpiry(0, 0);
        IntStream.range(0, 10_000).forEach(id -> clock.begins(new Lease(id, 10, 1, 0)));
    }

    /** Lets holders return at this rate, for at most ten minutes. */
    private int secondsUntilAnExpiry(int perSecond, int holders) {
        int seconds = 0;
        for (; seconds < 600 && clock.overdue(1).isEmpty(); seconds++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            sync.onTick(nowNanos);
            returned = Math.min(holders, returned + perSecond);
            IntStream.range(0, returned).forEach(id -> clock.begins(new Lease(id, 10, 1, 1)));
        }
        return seconds;
    }

    @Test
    void crowd_ofALostMember_keepsItsLeasesUntilItIsBack() {
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(50, 1_500)).isEqualTo(30 + 5);
    }

    @Test
    void crowd_thatNeverEnds_hasTwoMinutes() {
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(10, 10_000)).isBetween(120, 121);
    }

    @Test
    void lateHolders_tooFew_delayNoExpiry() {
        cluster.reachableVoters--;
        assertThat(secondsUntilAnExpiry(2, 10_000)).isBetween(10, 11);
    }

    @Test
    void lateHolders_withoutALostMember_delayNoExpiry() {
        assertThat(secondsUntilAnExpiry(50, 10_000)).isBetween(10, 11);
    }
}
