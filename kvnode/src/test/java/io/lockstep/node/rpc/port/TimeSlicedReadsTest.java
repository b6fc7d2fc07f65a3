package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class TimeSlicedReadsTest {
    private long nowNanos;
    private final RecvByteBufAllocator.ExtendedHandle reads = new TimeSlicedReads(
                    new FixedRecvByteBufAllocator(64 << 10).maxMessagesPerRead(16), () -> nowNanos)
            .newHandle();

    /** Returns how many KiB one turn reads from a socket that always has more. */
    private int turn(long nanosForAByte) {
        int total = 0;
        reads.reset(new EmbeddedChannel().config());
        do {
            ByteBuf buffer = reads.allocate(UnpooledByteBufAllocator.DEFAULT);
            int bytes = buffer.capacity();
            buffer.release();
            reads.lastBytesRead(bytes);
            reads.incMessagesRead(1);
            nowNanos += bytes * nanosForAByte;
            total += bytes;
        } while (reads.continueReading(() -> true));
        reads.readComplete();
        return total >> 10;
    }

    @Test
    void turns_readLessWhileTheCallsAreExpensive() {
        assertThat(new int[] {turn(1), turn(10_000), turn(10_000), turn(1), turn(1)})
                .containsExactly(1024, 64, 8, 128, 1024);
    }
}
