package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketBacklogTest {
    private static final long MILLI = 1_000_000;

    private final SocketBacklog backlog = new SocketBacklog(0);
    private final List<Long> pings = new ArrayList<>();
    private long nowNanos;

    /** Runs turns that are 250 ms apart, and returns the last call's age in milliseconds. */
    private long turns(int count, int calls) {
        long ageNanos = 0;
        for (int turn = 0; turn < count; turn++) {
            nowNanos += 250 * MILLI;
            for (int call = 0; call < calls; call++) {
                ageNanos = backlog.onCall(nowNanos);
            }
            backlog.endTurn(nowNanos).ifPresent(pings::add);
        }
        return ageNanos / MILLI;
    }

    @Test
    void calls_areAsOldAsTheFirstUnansweredPing() {
        assertThat(turns(9, SocketBacklog.CROWD)).isEqualTo(2_000);
        assertThat(backlog.onAnswer(0xDEAD)).isFalse();
        assertThat(backlog.onAnswer(pings.get(5))).isTrue();
        assertThat(turns(1, SocketBacklog.CROWD)).isEqualTo(750);
    }

    @Test
    void client_withoutABacklog_isNotPinged_andNeedNotAnswer() {
        assertThat(turns(9, 1)).isZero();
        assertThat(pings).isEmpty();
        turns(9, SocketBacklog.CROWD);
        assertThat(turns(2, 1)).isZero();
        turns(9, SocketBacklog.CROWD);
        nowNanos += 1_000 * MILLI;
        assertThat(turns(1, 1)).isZero();
    }

    @Test
    void pings_thatAreNeverAnswered_areBounded() {
        turns(1_000, SocketBacklog.CROWD);
        assertThat(pings).hasSize(128);
    }
}
