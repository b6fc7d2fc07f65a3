package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ListeningClockTest {
    private final CompletableFuture<Void> poll = new CompletableFuture<>();
    private final ListeningClock clock = new ListeningClock(() -> poll, 2_000, 0);

    @Test
    void busyEventLoop_stopsTheClock_untilItHasPolled() {
        clock.tick(100, 0, true);
        clock.tick(200, 0, true);
        assertThat(clock.nanos()).isEqualTo(100);
        poll.complete(null);
        clock.tick(300, 0, true);
        assertThat(clock.nanos()).isEqualTo(200);
    }

    @Test
    void pauseOfThisProcess_isNotThePeersSilence() {
        clock.tick(60_000, 0, false);
        assertThat(clock.nanos()).isEqualTo(500);
    }

    @Test
    void extension_delaysTheTimeoutByItself() {
        for (int now = 100; now <= 5_000; now += 100) {
            clock.tick(now, 3_000, false);
        }
        assertThat(clock.nanos()).isEqualTo(2_000);
    }
}
