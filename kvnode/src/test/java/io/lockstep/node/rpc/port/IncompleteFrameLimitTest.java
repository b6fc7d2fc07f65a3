package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.rpc.TestCalls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IncompleteFrameLimitTest {
    private static final int FRAME_BYTES = 16 << 10;
    private static final int MOST_BYTES = FRAME_BYTES - 100;

    /** Three frames always fit, and four while they keep arriving. */
    private static final int DIRECT_BYTES = 8 * FRAME_BYTES;

    private final AdmissionControl admission = TestAdmission.control();
    private final SlowClients slowClients = TestCalls.slowClients(admission);
    private final IncompleteFrameLimit limit = new IncompleteFrameLimit(DIRECT_BYTES, slowClients);
    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final List<EmbeddedChannel> connections = new ArrayList<>();

    @AfterEach
    void closedConnections_holdNoBuffer() {
        connections.forEach(EmbeddedChannel::finishAndReleaseAll);

        assertThat(memory.metric().usedDirectMemory()).isZero();
    }

    private void connectAndSend(int clients, int bytes) {
        for (int i = 0; i < clients; i++) {
            FixedLengthFrameDecoder decoder = new FixedLengthFrameDecoder(FRAME_BYTES);
            EmbeddedChannel connection = new EmbeddedChannel(decoder);
            connection.config().setAllocator(memory);
            connections.add(connection);
            limit.install(connection, decoder);
            connection.writeInbound(memory.directBuffer(FRAME_BYTES).writeZero(bytes));
        }
    }

    private void send(int client, int bytes) {
        connections.get(client).writeInbound(memory.directBuffer(bytes).writeZero(bytes));
    }

    private void tickAfterSilence() {
        for (int tick = 0; tick <= 20; tick++) {
            slowClients.onTick(tick * SlowClients.TICK.toNanos());
        }
    }

    private List<Integer> closed() {
        return connections.stream()
                .filter(each -> !each.isOpen())
                .map(connections::indexOf)
                .toList();
    }

    @Test
    void whenMemoryRunsShort_onlyConnectionsThatWouldHoldMoreAreClosed() {
        connectAndSend(5, MOST_BYTES);
        connectAndSend(1, FRAME_BYTES);
        connectAndSend(1, 10);

        assertThat(closed()).containsExactly(4);
        assertThat(admission.dropCount(DropReason.INCOMPLETE_FRAME)).isOne();
    }

    @Test
    void silentConnections_keepOnlyTheirShare() {
        connectAndSend(4, MOST_BYTES);
        slowClients.onTick(0);
        assertThat(closed()).isEmpty();

        tickAfterSilence();

        assertThat(closed()).containsExactly(0);
    }

    @Test
    void completedFrames_andClosedConnections_doNotCount() {
        connectAndSend(3, MOST_BYTES);
        connections.get(2).close();
        connectAndSend(2, MOST_BYTES);
        send(4, FRAME_BYTES - MOST_BYTES);

        tickAfterSilence();

        assertThat(closed()).containsExactly(2);
    }

    @Test
    void fewBytesInALargeBuffer_keepOnlyTheirOwnSize() {
        connectAndSend(100, 10);
        tickAfterSilence();

        assertThat(closed()).isEmpty();
        assertThat(memory.metric().usedDirectMemory()).isEqualTo(100 * 10);
        send(0, FRAME_BYTES - 10);
        ByteBuf frame = connections.get(0).readInbound();
        assertThat(frame.readableBytes()).isEqualTo(FRAME_BYTES);
        frame.release();
    }
}
