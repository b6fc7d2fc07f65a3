package io.lockstep.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class EndpointLatencyTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final EndpointLatency latency = new EndpointLatency();

    @Test
    void failed_againAndAgain_isLeftAloneForLongerAndLonger() {
        long now = 0;
        for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 32}) {
            latency.failed(now);
            now += seconds * SECOND;
            assertThat(latency.isAvoided(now - 1)).as("%d s", seconds).isTrue();
            assertThat(latency.isAvoided(now)).as("%d s", seconds).isFalse();
        }
    }

    @Test
    void failed_leftAloneLongEnough_isProbedOnceBeforeItCounts() {
        latency.failed(0);

        assertThat(latency.takeProbe(SECOND - 1)).isFalse();
        assertThat(latency.takeProbe(SECOND)).isTrue();
        assertThat(latency.takeProbe(SECOND)).as("one is under way").isFalse();
        assertThat(latency.roundTripNanos()).isEqualTo(EndpointLatency.UNKNOWN);
        latency.answered(7, null, SECOND);
        assertThat(latency.roundTripNanos()).isEqualTo(7);
        assertThat(latency.takeProbe(6 * SECOND)).as("measured lately").isFalse();
        assertThat(latency.takeProbe(7 * SECOND)).isTrue();
    }

    @Test
    void answered_quickerCountsMoreThanSlower() {
        latency.answered(1600, null, 0);
        latency.answered(3200, null, 0);
        assertThat(latency.roundTripNanos()).isEqualTo(1700);
        latency.answered(700, null, 0);
        assertThat(latency.roundTripNanos()).isEqualTo(1200);
    }

    @Test
    void isOutdated_afterAnOldOrMissingProof_untilAFreshOneOrForHalfAMinute() {
        ResponseHeader.Builder header = ResponseHeader.newBuilder();
        latency.answered(1, header.build(), 0);
        assertThat(latency.isOutdated(0)).as("etcd").isFalse();
        latency.answered(1, header.setServed(ReadPath.READ_PATH_STALE).build(), 0);
        assertThat(latency.isOutdated(0)).as("no proof").isTrue();
        latency.answered(1, header.setStalenessMillis(3000).build(), 0);
        assertThat(latency.isOutdated(0)).isFalse();

        latency.answered(1, header.setStalenessMillis(3001).build(), 0);
        latency.answered(1, null, 29 * SECOND);
        assertThat(latency.isOutdated(29 * SECOND))
                .as("a refused probe proves nothing")
                .isTrue();
        assertThat(latency.isOutdated(30 * SECOND)).isFalse();
    }
}
