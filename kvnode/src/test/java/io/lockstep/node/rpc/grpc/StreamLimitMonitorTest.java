package io.lockstep.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class StreamLimitMonitorTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Http2Connection connection = new DefaultHttp2Connection(true);
    private int nextStream = 1;
    private int reports;

    @BeforeEach
    void leaveSpaceForOneStream() throws Http2Exception {
        channel.freezeTime();
        connection.addListener(new StreamLimitMonitor(connection, 2, channel.eventLoop(), () -> reports++));
        open();
    }

    private Http2Stream open() throws Http2Exception {
        nextStream += 2;
        return connection.remote().createStream(nextStream, false);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void connection_thatStaysAtTheLimit_isReportedOnceEachTime() throws Http2Exception {
        Http2Stream last = open();
        pass(100);
        assertThat(reports).isOne();

        last.close();
        pass(1);
        open();
        pass(100);

        assertThat(reports).isEqualTo(2);
    }

    @Test
    void streams_thatReplaceEachOther_areReportedOnce() throws Http2Exception {
        for (int i = 0; i < 100; i++) {
            Http2Stream last = open();
            pass(1);
            last.close();
        }

        assertThat(reports).isOne();
    }

    @Test
    void bursts_areNotReported_andLeaveNoTimer() throws Http2Exception {
        for (int i = 0; i < 10; i++) {
            Http2Stream last = open();
            pass(StreamLimitMonitor.CHECKS - 1);
            last.close();
            pass(1);
        }

        assertThat(reports).isZero();
        assertThat(channel.runScheduledPendingTasks()).as("the next timer").isNegative();
    }
}
