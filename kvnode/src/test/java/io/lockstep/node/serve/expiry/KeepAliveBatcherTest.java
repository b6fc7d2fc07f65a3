package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.log.RenewedLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeepAliveBatcherTest {
    private final List<List<Long>> sent = new ArrayList<>();
    private final List<CompletableFuture<RenewedLeases>> open = new ArrayList<>();
    private long nowNanos = 1;
    private final KeepAliveBatcher keepAlives = new KeepAliveBatcher(
            (leases, deadline) -> {
                sent.add(leases.stream().map(KeepAlive::getLease).toList());
                CompletableFuture<RenewedLeases> result = new CompletableFuture<>();
                open.add(result);
                return result;
            },
            () -> nowNanos,
            TestAdmission.control());

    private CompletableFuture<Long> renew(long lease) {
        return keepAlives.renew(lease, TestAdmission.MODEST);
    }

    private void later() {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(60);
        keepAlives.onTick(nowNanos);
    }

    private static RenewedLeases renewed(Long... ttls) {
        return RenewedLeases.newBuilder().addAllTtls(List.of(ttls)).build();
    }

    @Test
    void keepAlive_thatTheLeaderDenies_failsWithoutATtl() {
        var denied = renew(1);
        open.get(0).complete(renewed(RenewalForwarder.DENIED));
        assertThat(denied).isCompletedExceptionally();
    }

    @Test
    void first_isSentAtOnceAndWhatFollowsTogether() {
        var first = renew(1);
        assertThat(sent).containsExactly(List.of(1L));
        var second = renew(-2);
        var third = renew(3);
        var again = renew(-2);
        keepAlives.onTick(nowNanos);
        later();
        assertThat(sent).containsExactly(List.of(1L), List.of(-2L, 3L));
        open.get(0).complete(renewed(60L));
        assertThat(first.join()).isEqualTo(60);
        assertThat(second).isNotDone();
        open.get(1).complete(renewed(30L, 0L));
        assertThat(second.join()).isEqualTo(30);
        assertThat(again.join()).isEqualTo(30);
        assertThat(third.join()).isZero();
    }

    @Test
    void oneAfterTheOther_noneWaits() {
        for (int i = 0; i < 100; i++) {
            var renewal = renew(1);
            assertThat(open).hasSize(i + 1);
            open.get(i).complete(renewed(60L));
            assertThat(renewal).isCompletedWithValue(60L);
        }
    }

    @Test
    void pack_isSentWhenTheLastIsAnswered() {
        var first = renew(1);
        var second = renew(2);
        var third = renew(3);
        open.get(0).completeExceptionally(new KvException.Unknown(KvError.TIMEOUT));
        assertThat(sent).containsExactly(List.of(1L), List.of(2L, 3L));
        open.get(1).complete(renewed(20L, 30L));
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue(20L);
        assertThat(third).isCompletedWithValue(30L);
    }

    @Test
    void pack_isSentWhenItIsFull() {
        for (int id = 1; id <= 12_000; id++) {
            renew(id);
        }
        assertThat(sent.stream().map(List::size)).containsExactly(1, 5_000, 5_000);
        later();
        assertThat(sent.get(3)).hasSize(1_999);
    }

    @Test
    void packThatFindsNoSpace_isSentAgain() {
        var renewal = renew(1);
        open.get(0).completeExceptionally(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
        assertThat(renewal).isNotDone();
        assertThat(sent).as("not at once").hasSize(1);
        later();
        assertThat(sent).containsExactly(List.of(1L), List.of(1L));
        open.get(1).complete(renewed(60L));
        assertThat(renewal.join()).isEqualTo(60);
    }

    @Test
    void keepAlives_ofOneClientBeyondTheLimit_waitAndDelayNoOther() {
        for (int id = 1; id < KeepAliveBatcher.LIMITS.capacity(); id++) {
            keepAlives.renew(id, TestAdmission.GREEDY);
        }
        var greedy = keepAlives.renew(-1, TestAdmission.GREEDY);
        renew(-2);
        later();
        assertThat(sent.get(sent.size() - 1)).endsWith(-2L).doesNotContain(-1L);
        for (int i = 0; i < open.size(); i++) {
            open.get(i).complete(renewed());
        }
        assertThat(greedy).isCompleted();
    }

    @Test
    void leaderThatIsLost_isReported() {
        var renewal = renew(1);
        open.get(0).completeExceptionally(new KvException.Unknown(KvError.TIMEOUT_LEADER_FAILED));
        assertThatThrownBy(renewal::join).hasCauseInstanceOf(KvException.Unknown.class);
    }
}
