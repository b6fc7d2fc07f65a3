package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.log.RenewedLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenewalForwarderTest {
    private static final long DEADLINE_NANOS = 1_000;
    private static final KeepAlive KEEP_ALIVE =
            KeepAlive.newBuilder().setLease(7).build();

    private final Member leader = new Member();
    private final Member follower = new Member();

    private static final class Member {
        final FakeLeaseCluster view = new FakeLeaseCluster();
        final List<CompletableFuture<CommandResult>> proposed = new ArrayList<>();
        final RenewalForwarder forwarder = new RenewalForwarder(view, (command, deadline) -> {
            proposed.add(new CompletableFuture<>());
            return proposed.get(proposed.size() - 1);
        });

        CompletableFuture<Long> renew() {
            return forwarder.renew(List.of(KEEP_ALIVE), DEADLINE_NANOS).thenApply(renewed -> renewed.getTtls(0));
        }

        void apply(long ttl) {
            RenewedLeases renewed = RenewedLeases.newBuilder().addTtls(ttl).build();
            proposed.remove(0).complete(new CommandResult(1, 2, 5, renewed, null, () -> {}));
        }
    }

    @BeforeEach
    void connect() {
        leader.view.leadership = new RaftLeadership(1, 5, true);
        follower.view.leadership = new RaftLeadership(1, 5, false);
        follower.view.peers =
                (member, request) -> member == 1 ? leader.forwarder.answer(request, 0) : new CompletableFuture<>();
    }

    /** The TTL is 0 if an expiry came first in the log. */
    @ParameterizedTest
    @ValueSource(longs = {10, 0})
    void follower_thatAppliesNothing_answersWithTheLeadersResult(long ttl) {
        var renewal = follower.renew();
        follower.forwarder.onTick(1);
        assertThat(renewal).isNotDone();
        leader.apply(ttl);
        assertThat(renewal).isCompletedWithValue(ttl);
        assertThat(follower.view.calls).isOne();
        assertThat(follower.proposed).isEmpty();
    }

    @Test
    void follower_ofAnOlderRelease_waitsForItsOwnResult() {
        follower.view.peers =
                (member, request) -> CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED));
        var renewal = follower.renew();
        follower.apply(10);
        assertThat(renewal).isCompletedWithValue(10L);
    }

    @Test
    void follower_withOutdatedPermissions_getsTheLeadersVerdictForEachUser() {
        KeepAlive revoked = KEEP_ALIVE.toBuilder().setUser("bob").build();
        leader.view.denied = Set.of(revoked);
        var both = follower.forwarder.renew(List.of(revoked, KEEP_ALIVE), DEADLINE_NANOS);
        leader.apply(10);
        assertThat(both.join().getTtlsList()).containsExactly(RenewalForwarder.DENIED, 10L);
        assertThat(follower.proposed).isEmpty();
    }

    @Test
    void renewal_whoseLeaderFallsSilent_goesToTheNextOne() {
        follower.view.leadership = new RaftLeadership(3, 4, false);
        var renewal = follower.renew();
        follower.view.leadership = RaftLeadership.NONE;
        follower.forwarder.onTick(1);
        connect();
        follower.forwarder.onTick(2);
        follower.proposed.get(0).completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        leader.apply(10);
        assertThat(renewal).isCompletedWithValue(10L);
    }

    @Test
    void renewal_inALongElection_failsOnlyOnceItsMemberIsCutOff() {
        follower.view.leadership = RaftLeadership.NONE;
        var renewal = follower.renew();

        follower.proposed.get(0).completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        follower.forwarder.onTick(1);
        assertThat(renewal).isNotDone();

        follower.view.reachableVoters = 0;
        follower.proposed.get(1).completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        assertThatThrownBy(() -> renewal.getNow(0L)).hasMessageContaining("no leader");
    }

    @Test
    void renewal_beforeTheLeaderIsReady_isSentAgain() {
        leader.view.leadership = RaftLeadership.NONE;
        var renewal = follower.renew();
        assertThat(leader.proposed).isEmpty();
        connect();
        follower.forwarder.onTick(1);
        leader.apply(10);
        assertThat(renewal).isCompletedWithValue(10L);
    }

    @Test
    void renewal_thatTheSiteRefuses_failsWithTheOtherSitesAddress() {
        var renewal = follower.renew();
        var refused = new CommandResult(1, 2, 5, null, KvError.SITE_FOLLOWS, "http://b1:2379", 0, () -> {});
        leader.proposed.get(0).complete(refused);
        follower.proposed.get(0).complete(refused);
        assertThatThrownBy(() -> renewal.getNow(0L)).hasMessageContaining("http://b1:2379");
    }

    @Test
    void renewals_withoutResponses_areBoundedAndEndAtTheirDeadline() {
        var first = follower.renew();
        for (int i = 1; i < RenewalForwarder.MAX_OPEN; i++) {
            assertThat(follower.renew()).isNotDone();
        }
        assertThatThrownBy(() -> follower.renew().getNow(0L)).hasMessageContaining("too many requests");
        follower.forwarder.onTick(DEADLINE_NANOS);
        assertThatThrownBy(() -> first.getNow(0L)).hasCauseInstanceOf(KvException.Unknown.class);
        assertThat(follower.renew()).isNotDone();
    }
}
