package io.lockstep.node.rpc.port;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the direct buffers in which connections keep an incomplete TLS record or HTTP/2 frame.
 *
 * <p><b>Problem.</b> If thousands of connections send large requests at once, each is in the middle of a record and of a frame.
 * Refusing their calls frees neither, since the bytes that are on their way must still be decoded.
 *
 * <p><b>Rule.</b> These buffers may always take 3/8 of the direct memory. Beyond that, {@link SlowClients} closes silent
 * connections. If half of the memory is in use, there is no space for another such buffer, and its connection is closed at once.
 * Any event loop may call.
 */
final class IncompleteFrameLimit {
    /** The limit of connections bounds smaller buffers. */
    static final int SMALL_BYTES = 4 << 10;

    private static final CompactCumulator COMPACT = new CompactCumulator();

    private final long shareBytes;
    private final long shortFromBytes;
    private final SlowClients slowClients;

    IncompleteFrameLimit(long directBytes, SlowClients slowClients) {
        this.shareBytes = directBytes / 8 * 3;
        this.shortFromBytes = directBytes / 2;
        this.slowClients = slowClients;
        slowClients.measure(SlowClients.Kind.FRAME, () -> SlowClients.Shortage.of(excessBytes()));
    }

    private long excessBytes() {
        return slowClients.heldBytes(SlowClients.Kind.FRAME) - shareBytes;
    }

    /** Counts what this decoder of the connection keeps between its turns. */
    void install(Channel channel, ByteToMessageDecoder decoder) {
        Holder holder = new Holder(channel);
        decoder.setCumulator(holder);
        channel.pipeline().addFirst(holder);
    }

    /** Runs on its connection's event loop, except for {@link #close}. */
    private final class Holder extends ChannelInboundHandlerAdapter implements ByteToMessageDecoder.Cumulator {
        private final Channel channel;
        private final SlowClients.Wait wait;
        /** The decoder's buffer, until the end of the turn. Without a reference of our own, the pool could reuse it. */
        private @Nullable ByteBuf decoding;

        private boolean hasRead;
        private boolean isCounted;

        Holder(Channel channel) {
            this.channel = channel;
            // Each read begins the wait again, so it needs no other measure of progress.
            this.wait = slowClients.newWait(
                    SlowClients.Kind.FRAME, ClientId.at(channel.remoteAddress()), () -> 0, _ -> close());
        }

        @Override
        public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf earlier, ByteBuf read) {
            releaseBuffer();
            ByteBuf joined = COMPACT.cumulate(allocator, earlier, read);
            decoding = joined.capacity() > SMALL_BYTES ? joined.retain() : null;
            hasRead = true;
            return joined;
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (hasRead) {
                hasRead = false;
                endTurn(decoding);
                releaseBuffer();
            }
            ctx.fireChannelReadComplete();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            releaseBuffer();
            count(0);
        }

        private void endTurn(@Nullable ByteBuf buffer) {
            if (buffer == null || !buffer.isReadable()) {
                count(0);
                return;
            }
            trim(buffer);
            if (count(buffer.capacity() > SMALL_BYTES ? buffer.capacity() : 0) && isShortOfMemory()) {
                wait.drop();
            }
            // The decoder would free its buffer only after the loop has read thousands of other connections.
            if (!channel.isActive()) {
                trim(buffer.skipBytes(buffer.readableBytes()));
                count(0);
            }
        }

        /** Frees the decoded part of the buffer, unless a request still refers to it. */
        private static void trim(ByteBuf buffer) {
            boolean isOnlyOursAndTheDecoders = buffer.refCnt() == 2;
            if (isOnlyOursAndTheDecoders && buffer.readableBytes() <= buffer.capacity() / 2) {
                buffer.discardReadBytes().capacity(buffer.readableBytes());
            }
        }

        /** Returns whether this buffer counts, and all of them exceed their share. */
        private boolean count(int bytes) {
            if (isCounted) {
                wait.end();
            }
            isCounted = bytes > 0;
            if (isCounted) {
                wait.hold(bytes);
                wait.begin();
            }
            return isCounted && excessBytes() > 0;
        }

        private boolean isShortOfMemory() {
            return !(channel.alloc() instanceof ByteBufAllocatorMetricProvider pool)
                    || pool.metric().usedDirectMemory() > shortFromBytes;
        }

        private void releaseBuffer() {
            if (decoding != null) {
                decoding.release();
                decoding = null;
            }
        }

        /** Bypasses the other handlers, which would wait for the calls and for the client. */
        private void close() {
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null && channel.isActive()) {

                first.close();
            }
        }
    }
}
