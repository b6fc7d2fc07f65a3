package io.lockstep.node.rpc.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteCoalescingHandlerTest {
    private static final String LONGEST_COPIED = "c".repeat(WriteCoalescingHandler.MAX_COPIED_BYTES);

    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true, true);
    private final EmbeddedChannel connection = new EmbeddedChannel(new WriteCoalescingHandler());

    @BeforeEach
    void countMemory() {
        connection.config().setAllocator(memory);
    }

    @AfterEach
    void nothingLeaks() {
        connection.finishAndReleaseAll();
        assertThat(memory.metric().usedDirectMemory() + memory.metric().usedHeapMemory())
                .isZero();
    }

    @Test
    void smallWrites_flushed_leaveAsOneAndCompleteOnlyThen() {
        List<ChannelFuture> writes = List.of(write("headers,"), write("data,"), write("trailers"));
        assertThat(writes).noneMatch(ChannelFuture::isDone);

        connection.flush();

        assertThat(sent()).containsExactly("headers,data,trailers");
        assertThat(writes).allMatch(ChannelFuture::isSuccess);
    }

    @Test
    void largeWrite_betweenSmallOnes_isSentSeparatelyAndInOrder() {
        write("before");
        write(LONGEST_COPIED + "!");
        write("after");
        connection.flush();

        assertThat(sent()).containsExactly("before", LONGEST_COPIED + "!", "after");
    }

    @Test
    void smallWrites_withoutAFlush_makeTheConnectionUnwritable() {
        int count = (connection.config().getWriteBufferHighWaterMark() + WriteCoalescingHandler.BUFFER_BYTES)
                / WriteCoalescingHandler.MAX_COPIED_BYTES;
        for (int i = 0; i < count; i++) {
            write(LONGEST_COPIED);
        }
        assertThat(connection.isWritable()).isFalse();

        connection.flush();

        assertThat(String.join("", sent())).isEqualTo(LONGEST_COPIED.repeat(count));
    }

    @Test
    void write_fromTheListenerOfAnother_isSentAfterIt() {
        write("first").addListener(done -> connection.writeAndFlush(Unpooled.copiedBuffer("second", US_ASCII)));
        connection.flush();

        assertThat(sent()).containsExactly("first", "second");
    }

    @Test
    void writes_connectionClosesBeforeTheFlush_fail() {
        List<ChannelFuture> writes = List.of(write("headers,"), write("data"));

        connection.close().syncUninterruptibly();

        assertThat(writes).allMatch(write -> write.cause() instanceof ClosedChannelException);
        assertThat(sent()).isEmpty();
    }

    private ChannelFuture write(String text) {
        return connection.write(memory.buffer().writeBytes(text.getBytes(US_ASCII)));
    }

    private List<String> sent() {
        List<String> buffers = new ArrayList<>();
        for (ByteBuf next = connection.readOutbound(); next != null; next = connection.readOutbound()) {
            buffers.add(next.toString(US_ASCII));
            next.release();
        }
        return buffers;
    }
}
