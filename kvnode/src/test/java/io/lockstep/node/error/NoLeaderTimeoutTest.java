package io.lockstep.node.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoLeaderTimeoutTest {
    private final NoLeaderTimeout timeout = new NoLeaderTimeout(Duration.ofSeconds(1), 0);

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @ParameterizedTest
    @CsvSource({
        "7000, 3500, half of its time",
        "60000, 7000, at most 5 s and two election timeouts",
        "2000, 1500, at least one and a half election timeouts",
        "1000, 1000, its deadline comes first",
    })
    void isOver_noLeaderEver_dependsOnTheTimeOfTheCall(long timeMillis, long waitMillis, String why) {
        long arrived = millis(100_000);
        long deadline = arrived + millis(timeMillis);
        long refused = arrived + millis(waitMillis);
        assertThat(timeout.isOver(arrived, deadline, refused - 1)).as(why).isFalse();
        assertThat(timeout.isOver(arrived, deadline, refused)).as(why).isTrue();
    }

    @Test
    void isOver_leaderLostLateInTheCall_waitsForAnElection() {
        timeout.observe(true, millis(1));
        assertThat(timeout.isOver(0, millis(7_000), millis(4_000))).isFalse();
        timeout.observe(false, millis(5_000));
        timeout.observe(false, millis(6_000));
        assertThat(timeout.isOver(0, millis(7_000), millis(6_499))).isFalse();
        assertThat(timeout.isOver(0, millis(7_000), millis(6_500))).isTrue();
        timeout.observe(true, millis(6_500));
        assertThat(timeout.isOver(0, millis(7_000), millis(6_500))).isFalse();
    }
}
