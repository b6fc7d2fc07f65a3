package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.forward.LeaseAges;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member has just applied the grant of a lease of 30 s. */
class LeaseAgeSyncTest {
    private static final RaftLeadership LEADS = new RaftLeadership(1, 5, true);

    private long nowNanos;
    private final FakeLeaseCluster cluster = new FakeLeaseCluster();
    private final LeaseClock clock = new LeaseClock(() -> nowNanos);
    private final LeaseAgeSync sync = new LeaseAgeSync(clock, cluster, Duration.ofMillis(100), nowNanos);

    @BeforeEach
    void grant() {
        clock.begins(new Lease(7, 30, 1, 0));
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 20) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(20);
            cluster.heardNanos = nowNanos;
            sync.onTick(nowNanos);
        }
    }

    private long remainingMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.remainingNanos(7).orElseThrow());
    }

    private void followLeaderWithAgeOf20Seconds(long epoch, long renewals) {
        LeaseAges.Builder ages = LeaseAges.newBuilder().setEpoch(epoch);
        ages.addAgesBuilder()
                .setLease(7)
                .setTtlSeconds(30)
                .setGrant(1)
                .setRenewals(renewals)
                .setAgeMillis(20_000);
        cluster.leadership = new RaftLeadership(2, 5, false);
        cluster.peers = (member, request) ->
                CompletableFuture.completedFuture(ages.build().toByteString());
    }

    @Test
    void timeWithoutALeader_longerThanTheTtl_doesNotCount() {
        pass(35_000);
        cluster.leadership = LEADS;
        pass(10_000);
        assertThat(remainingMillis()).isBetween(19_600L, 20_000L);
        assertThat(sync.extender().outagesTotal()).isOne();
    }

    @Test
    void follower_thatGetsHeartbeatsButNotTheLeadersEntries_countsAnOutage() {
        FakeLeaseCluster leader = new FakeLeaseCluster();
        LeaseClock leaderClock = new LeaseClock(() -> nowNanos);
        LeaseAgeSync leaderSync = new LeaseAgeSync(leaderClock, leader, Duration.ofMillis(100), nowNanos);
        leaderClock.begins(new Lease(7, 30, 1, 0));
        leader.leadership = LEADS;
        leader.hasUnappliedEntries = true;
        leader.sentNotices = (kind, payload) -> cluster.receivers.get(kind).accept(payload, nowNanos);
        cluster.leadership = new RaftLeadership(1, 5, false);
        for (int tick = 0; tick < 1_000; tick++) {
            pass(20);
            leaderSync.onTick(nowNanos);
        }
        assertThat(remainingMillis()).isBetween(28_700L, 29_000L);

        pass(10_000);
        assertThat(remainingMillis()).as("the notices have ended").isBetween(19_000L, 19_600L);
    }

    @Test
    void commits_thatTakeASecondEach_areNoOutage() {
        cluster.leadership = LEADS;
        cluster.hasUnappliedEntries = true;
        for (int i = 0; i < 20; i++) {
            cluster.appliedIndex++;
            pass(1_000);
        }
        assertThat(remainingMillis()).isEqualTo(10_000);
    }

    @Test
    void commits_thatAreAllOutages_stillLetTheLeaseEnd() {
        cluster.leadership = LEADS;
        cluster.hasUnappliedEntries = true;
        for (int i = 0; i < 32; i++) {
            cluster.appliedIndex++;
            pass(1_400);
        }
        assertThat(clock.overdue(1)).hasSize(1);
    }

    @Test
    void renewal_betweenAPauseAndTheNextTick_getsOnlyItsTtl() {
        cluster.leadership = LEADS;
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        clock.begins(new Lease(7, 30, 1, 1));
        assertThat(sync.answer(nowNanos)).isCompletedExceptionally();
        pass(20);
        assertThat(remainingMillis()).isEqualTo(30_000);
    }

    @Test
    void follower_adoptsTheLeadersAgeAndAsksOnce() {
        followLeaderWithAgeOf20Seconds(0, 0);
        pass(5_020);
        assertThat(remainingMillis()).isEqualTo(5_000);
        assertThat(cluster.calls).isOne();
    }

    @Test
    void age_ofAnotherEpoch_isIgnored() {
        followLeaderWithAgeOf20Seconds(1, 0);
        pass(5_000);
        assertThat(remainingMillis()).isEqualTo(25_000);
    }

    @Test
    void age_ofAnotherRenewal_isIgnored() {
        followLeaderWithAgeOf20Seconds(0, 1);
        pass(5_000);
        assertThat(remainingMillis()).isEqualTo(25_000);
    }

    @Test
    void leader_ofAnOlderRelease_isAskedOnce() {
        cluster.leadership = new RaftLeadership(2, 5, false);
        cluster.peers = (member, request) -> CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED));
        pass(5_000);
        assertThat(cluster.calls).isOne();
    }

    @Test
    void response_thatIsLost_isAskedForOnlyRarely() {
        cluster.leadership = new RaftLeadership(2, 5, false);
        cluster.peers = (member, request) -> CompletableFuture.failedFuture(new KvException.Unknown(KvError.TIMEOUT));

        pass(40_000);

        assertThat(cluster.calls).isEqualTo(2);
    }

    @Test
    void response_ofAStandby_hasNoAges() throws Exception {
        cluster.site = SiteRecord.newBuilder().setRole(SiteRecord.Role.FOLLOWS).build();
        assertThat(LeaseAges.parseFrom(sync.answer(nowNanos).join()).getAgesList())
                .isEmpty();
    }

    @Test
    void response_withTooManyLeases_hasThoseThatAreDueFirst() throws Exception {
        for (int i = 1; i <= LeaseAgeSync.MAX_AGES; i++) {
            clock.begins(new Lease(-i, 10, 1, 0));
        }
        assertThat(LeaseAges.parseFrom(sync.answer(nowNanos).join()).getAgesList())
                .hasSize(LeaseAgeSync.MAX_AGES)
                .noneMatch(age -> age.getLease() == 7);
    }
}
