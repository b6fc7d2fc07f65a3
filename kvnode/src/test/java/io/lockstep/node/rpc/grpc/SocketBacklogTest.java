package io.lockstep.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.rpc.grpc.SocketBacklog.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketBacklogTest {
    private static final long MILLI = 1_000_000;

    private final SocketBacklog backlog = new SocketBacklog(0);
    private final List<Long> pings = new ArrayList<>();
    private long nowNanos;
    private long callNanos;

    /** Runs turns that are 250 ms apart, and returns the verdict on the last call. Calls have 4 s. */
    private Verdict turns(int count, int calls) {
        Verdict verdict = Verdict.SERVE;
        for (int turn = 0; turn < count; turn++) {
            nowNanos += 250 * MILLI;
            for (int call = 0; call < calls; call++) {
                nowNanos += callNanos;
                verdict = backlog.onCall(4_000 * MILLI, nowNanos);
            }
            backlog.endTurn(nowNanos).ifPresent(pings::add);
        }
        return verdict;
    }

    @Test
    void calls_behindAPingOfHalfTheirTimeout_areRefused() {
        assertThat(turns(9, SocketBacklog.CROWD)).isEqualTo(Verdict.SERVE);
        assertThat(turns(1, SocketBacklog.CROWD)).isEqualTo(Verdict.REFUSE);
        assertThat(backlog.onResponse(0xDEAD)).isFalse();
        assertThat(backlog.onResponse(pings.get(5))).isTrue();
        assertThat(turns(1, SocketBacklog.CROWD)).isEqualTo(Verdict.SERVE);
    }

    @Test
    void calls_ofAShallowBacklog_areServedUntilTheyExpire() {
        callNanos = 2 * MILLI;
        assertThat(turns(14, 10)).isEqualTo(Verdict.SERVE);
        assertThat(turns(2, 10)).isEqualTo(Verdict.REFUSE);
        for (int call = 0; call < SocketBacklog.MAX_EXPIRED_IN_A_ROW; call++) {
            assertThat(backlog.onCall(4_000 * MILLI, nowNanos)).isEqualTo(Verdict.REFUSE);
        }
    }

    @Test
    void client_withoutABacklog_isNotPinged_andNeedNotAnswer() {
        assertThat(turns(20, 12)).isEqualTo(Verdict.SERVE);
        assertThat(pings).isEmpty();
        turns(9, SocketBacklog.CROWD);
        assertThat(turns(4, 1)).isEqualTo(Verdict.SERVE);
        turns(9, SocketBacklog.CROWD);
        nowNanos += 2_000 * MILLI;
        assertThat(turns(1, 1)).isEqualTo(Verdict.SERVE);
    }

    @Test
    void manyCalls_thatHaveExpired_closeTheConnection() {
        turns(17, SocketBacklog.CROWD);
        assertThat(turns(1, SocketBacklog.MAX_EXPIRED_IN_A_ROW - 1)).isEqualTo(Verdict.REFUSE);
        assertThat(turns(1, 1)).isEqualTo(Verdict.CLOSE);
    }

    @Test
    void pings_thatAreNeverAnswered_areBounded() {
        turns(1_000, SocketBacklog.CROWD);
        assertThat(pings).hasSize(128);
    }
}
