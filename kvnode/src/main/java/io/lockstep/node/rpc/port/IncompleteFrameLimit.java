package io.lockstep.node.rpc.port;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the direct buffers in which connections keep an incomplete TLS record or HTTP/2 frame.
 *
 * <p><b>Problem.</b> If thousands of connections send large requests at once, each is in the middle of a record and of a frame.
 * Refusing their calls frees neither, since the bytes that are on their way must still be decoded.
 *
 * <p><b>Rule.</b> These buffers may always take 3/8 of the direct memory. Beyond that, silent connections are closed. If half of
 * the memory is in use, so is each connection that ends its turn with such a buffer. Any event loop may call.
 */
final class IncompleteFrameLimit {
    /** The limit of connections bounds smaller buffers. */
    static final int SMALL_BYTES = 4 << 10;

    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final CompactCumulator COMPACT = new CompactCumulator();

    private final long shareBytes;
    private final long shortFromBytes;
    private final LongSupplier nanoTime;
    private final AdmissionControl admission;

    /** The buffers, in the order of their connections' last reads. */
    private final Map<Holder, Held> held = new LinkedHashMap<>();

    private long heldBytes;

    private record Held(int bytes, long sinceNanos) {}

    IncompleteFrameLimit(long directBytes, LongSupplier nanoTime, AdmissionControl admission) {
        this.shareBytes = directBytes / 8 * 3;
        this.shortFromBytes = directBytes / 2;
        this.nanoTime = nanoTime;
        this.admission = admission;
    }

    /** Counts what this decoder of the connection keeps between its turns. */
    void install(Channel channel, ByteToMessageDecoder decoder) {
        Holder holder = new Holder(channel);
        decoder.setCumulator(holder);
        channel.pipeline().addFirst(holder);
    }

    void onTick() {
        removeSilent().forEach(Holder::close);
    }

    /** Records the size of a holder's buffer, and returns whether all of them exceed their share. */
    private synchronized boolean hold(Holder holder, int bytes) {
        Held earlier = held.remove(holder);
        heldBytes += bytes - (earlier == null ? 0 : earlier.bytes);
        if (bytes > 0) {
            held.put(holder, new Held(bytes, nanoTime.getAsLong()));
        }
        return heldBytes > shareBytes;
    }

    private synchronized List<Holder> removeSilent() {
        List<Holder> silent = new ArrayList<>();
        Iterator<Map.Entry<Holder, Held>> oldest = held.entrySet().iterator();
        while (heldBytes > shareBytes) {
            Map.Entry<Holder, Held> entry = oldest.next();
            if (nanoTime.getAsLong() - entry.getValue().sinceNanos <= SILENCE_NANOS) {
                break;
            }
            heldBytes -= entry.getValue().bytes;
            silent.add(entry.getKey());
            oldest.remove();
        }
        return silent;
    }

    /** Runs on its connection's event loop, except for {@link #close}. */
    private final class Holder extends ChannelInboundHandlerAdapter implements ByteToMessageDecoder.Cumulator {
        private final Channel channel;
        /** The decoder's buffer, until the end of the turn. Without a reference of our own, the pool could reuse it. */
        private @Nullable ByteBuf decoding;

        private boolean hasRead;
        private boolean isCounted;

        Holder(Channel channel) {
            this.channel = channel;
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
                close();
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
            boolean isBeyondShare = (isCounted || bytes > 0) && hold(this, bytes);
            isCounted = bytes > 0;
            return isCounted && isBeyondShare;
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
                admission.reportDrop(DropReason.INCOMPLETE_FRAME, channel.remoteAddress());
                first.close();
            }
        }
    }
}
