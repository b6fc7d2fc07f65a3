package io.lockstep.node.rpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time that an event loop spends on one connection before it serves the others.
 *
 * <p><b>Problem.</b> Netty reads up to 1 MiB in a turn, which may be thousands of calls. With little CPU time that takes
 * seconds. Meanwhile the loop sends no response, and reads neither the leader's responses nor other clients' keep-alives.
 *
 * <p><b>Rule.</b> A turn ends after its time slice, and the next reads are only as large as what fits into a slice. Further
 * calls wait in the socket, where they cost nothing.
 *
 * @param sizes decides about the reads of a turn that is quick
 */
@SuppressWarnings("deprecation") // netty's own interfaces still need Handle
record TimeSlicedReads(RecvByteBufAllocator sizes, LongSupplier nanoTime) implements RecvByteBufAllocator {
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** With less, a backlog would get small batches, and never shrink. */
    private static final int MIN_BYTES = 8 << 10;

    private static final int MAX_BYTES = 64 << 10;

    @Override
    public ExtendedHandle newHandle() {
        return new Turns(sizes.newHandle());
    }

    /** The reads of one connection. Its event loop calls. */
    private final class Turns extends DelegatingHandle implements ExtendedHandle {
        private int maxBytes = MAX_BYTES;
        private long begunNanos;
        private long turnBytes;

        Turns(Handle unlimited) {
            super(unlimited);
        }

        @Override
        public void reset(ChannelConfig config) {
            super.reset(config);
            begunNanos = nanoTime.getAsLong();
            turnBytes = 0;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(guess(), maxBytes));
        }

        @Override
        public void lastBytesRead(int bytes) {
            super.lastBytesRead(bytes);
            turnBytes += Math.max(0, bytes);
        }

        @Override
        public boolean continueReading() {
            return super.continueReading() && elapsedNanos() < SLICE_NANOS;
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier hasMore) {
            return ((ExtendedHandle) delegate()).continueReading(hasMore) && elapsedNanos() < SLICE_NANOS;
        }

        @Override
        public void readComplete() {
            super.readComplete();
            long nanos = elapsedNanos();
            long fittingBytes = turnBytes * SLICE_NANOS / nanos;
            // A short turn has mostly fixed costs, so it never lowers the size.
            long leastBytes = nanos < SLICE_NANOS ? maxBytes : MIN_BYTES;
            maxBytes = (int) Math.min(MAX_BYTES, Math.max(leastBytes, fittingBytes));
        }

        private long elapsedNanos() {
            return Math.max(1, nanoTime.getAsLong() - begunNanos);
        }
    }
}
