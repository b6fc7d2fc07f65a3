package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("full")
final class WaitTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void poll_goodResult_endsTheWait() {
        int last = Wait.poll(Duration.ofHours(1), 0, attempts::incrementAndGet, count -> count >= 3);
        assertThat(last).isEqualTo(3);
    }

    @Test
    void until_noTimeLeft_testsOnce() {
        assertThat(Wait.until(Duration.ZERO, 0, () -> attempts.incrementAndGet() > 1))
                .isFalse();
        assertThat(attempts).hasValue(1);
    }
}
