package io.lockstep.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.WorkerOptions;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The parts of a worker that need no cluster. */
final class WorkerSettingsTest {
    @Test
    void delays_ofLaterAttempts_doubleUpToTheLongest() {
        WorkerSettings settings =
                new WorkerSettings(1, 9, Duration.ofSeconds(3), Duration.ofSeconds(20), Duration.ZERO);
        assertThat(IntStream.of(1, 2, 3, 4, Integer.MAX_VALUE)
                        .mapToLong(attempt -> settings.delayAfter(attempt).toSeconds()))
                .containsExactly(3L, 6L, 12L, 20L, 20L);
    }

    @Test
    void options_outOfRange_areRefusedWithTheValue() {
        WorkerOptions options = WorkerOptions.DEFAULT;
        assertThatThrownBy(() -> options.threads(0)).hasMessage("threads is 0; it must be from 1 to 1000");
        assertThatThrownBy(() -> options.attempts(0)).hasMessage("attempts is 0; it must be at least 1");
        assertThatThrownBy(() -> options.delays(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("PT2S");
        assertThatThrownBy(() -> options.delays(Duration.ZERO, Duration.ofDays(366)))
                .hasMessageContaining("365 days");
        assertThatThrownBy(() -> options.stopTimeout(Duration.ofSeconds(-1))).hasMessageContaining("PT-1S");
    }

    @Test
    void log_ofRepeatedTrouble_warnsOnceAMinute_andCountsTheRest() {
        RateLimitedWorkerLog log = new RateLimitedWorkerLog("mails");
        assertThat(IntStream.of(0, 1, 59, 60, 61)
                        .mapToLong(second -> log.admit(
                                RateLimitedWorkerLog.Kind.CLUSTER,
                                Duration.ofSeconds(second).toNanos())))
                .containsExactly(0L, -1L, -1L, 2L, -1L);
        assertThat(log.admit(
                        RateLimitedWorkerLog.Kind.DEAD_LETTER,
                        Duration.ofSeconds(61).toNanos()))
                .isZero();
    }
}
