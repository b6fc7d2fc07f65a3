package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.TestAdmission;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IncompleteFrameLimitTest {
    private static final int FRAME_BYTES = 16 << 10;

    private final IncompleteFrameLimit limit = new IncompleteFrameLimit(2 * FRAME_BYTES, TestAdmission.control());
    private final List<EmbeddedChannel> connections = new ArrayList<>();
    private final List<ByteBuf> reads = new ArrayList<>();

    @AfterEach
    void closedConnections_holdNoBuffer() {
        connections.forEach(EmbeddedChannel::finishAndReleaseAll);

        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }

    private EmbeddedChannel connectAndSend(int bytes, int bufferBytes) {
        FixedLengthFrameDecoder decoder = new FixedLengthFrameDecoder(FRAME_BYTES);
        EmbeddedChannel connection = new EmbeddedChannel(decoder);
        connections.add(connection);
        limit.install(connection, decoder);
        send(connection, bytes, bufferBytes);
        return connection;
    }

    private void send(EmbeddedChannel connection, int bytes, int bufferBytes) {
        ByteBuf read = Unpooled.buffer(bufferBytes).writeZero(bytes);
        reads.add(read);
        connection.writeInbound(read);
    }

    @Test
    void beyondTheLimit_theConnectionThatWaitsLongestIsClosed() {
        EmbeddedChannel sending = connectAndSend(100, FRAME_BYTES);
        EmbeddedChannel silent = connectAndSend(100, FRAME_BYTES);
        send(sending, 100, 100);
        assertThat(connections).allMatch(EmbeddedChannel::isOpen);

        connectAndSend(100, FRAME_BYTES);

        assertThat(connections).filteredOn(each -> !each.isOpen()).containsExactly(silent);
    }

    @Test
    void completedFrames_smallBuffers_andClosedConnections_doNotCount() {
        connectAndSend(100, FRAME_BYTES);
        send(connectAndSend(100, FRAME_BYTES), FRAME_BYTES - 100, FRAME_BYTES);
        EmbeddedChannel left = connectAndSend(100, FRAME_BYTES);
        left.close();
        connectAndSend(FRAME_BYTES, FRAME_BYTES);
        connectAndSend(100, IncompleteFrameLimit.SMALL_BYTES);

        connectAndSend(100, FRAME_BYTES);

        assertThat(connections).filteredOn(each -> !each.isOpen()).containsExactly(left);
    }
}
