package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BulkSenderDetectorTest {
    private static final int ROUND_TRIP_MILLIS = 150;

    private long nowNanos;
    private int attempts;
    private final EmbeddedChannel connection = new EmbeddedChannel(
            new BulkSenderDetector(ROUND_TRIP_MILLIS * 1_000, () -> nowNanos, () -> ++attempts == 2));

    private void sendEachRoundTrip(int bytes) {
        for (int i = 0; i < 100; i++) {
            connection.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
            nowNanos += TimeUnit.MILLISECONDS.toNanos(ROUND_TRIP_MILLIS);
        }
        assertThat(connection.inboundMessages()).hasSize(100);
    }

    @Test
    void smallCalls_keepTheSmallBuffer() {
        sendEachRoundTrip(1_000);

        assertThat(attempts).isZero();
    }

    @Test
    void clientThatFillsItsWindow_asksForALargerBufferUntilItGetsOne() {
        sendEachRoundTrip(SocketBufferBudget.SMALL_BYTES / 2);

        assertThat(attempts).isEqualTo(2);
    }
}
