package io.lockstep.node.rpc.port;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the direct buffers in which connections keep an incomplete TLS record or HTTP/2 frame.
 *
 * <p><b>Problem.</b> If thousands of connections send large requests at once, each is in the middle of a record and of a frame.
 * Refusing their calls frees neither, since the bytes that are on their way must still be decoded.
 *
 * <p><b>Rule.</b> Beyond the limit, the connections that have waited longest for their next bytes are closed. Any event loop
 * may call.
 */
final class IncompleteFrameLimit {
    /** The limit of connections bounds smaller buffers. */
    static final int SMALL_BYTES = 4 << 10;

    private static final CompactCumulator COMPACT = new CompactCumulator();

    private final long maxBytes;
    private final AdmissionControl admission;

    /** The sizes of the buffers, in the order of their connections' last reads. */
    private final Map<Holder, Integer> held = new LinkedHashMap<>();

    private long heldBytes;

    IncompleteFrameLimit(long maxBytes, AdmissionControl admission) {
        this.maxBytes = maxBytes;
        this.admission = admission;
    }

    /** Counts what this decoder of the connection keeps between its turns. */
    void install(Channel channel, ByteToMessageDecoder decoder) {
        Holder holder = new Holder(channel);
        decoder.setCumulator(holder);
        channel.pipeline().addFirst(holder);
    }

    /** Records the size of a holder's buffer, and returns the holders that no longer fit. */
    private synchronized List<Holder> hold(Holder holder, int bytes) {
        Integer earlier = held.remove(holder);
        heldBytes += bytes - (earlier == null ? 0 : earlier);
        if (bytes > 0) {
            held.put(holder, bytes);
        }
        List<Holder> evicted = new ArrayList<>();
        Iterator<Map.Entry<Holder, Integer>> oldest = held.entrySet().iterator();
        while (heldBytes > maxBytes) {
            Map.Entry<Holder, Integer> entry = oldest.next();
            heldBytes -= entry.getValue();
            evicted.add(entry.getKey());
            oldest.remove();
        }
        return evicted;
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
                count(decoding != null && decoding.isReadable() ? decoding.capacity() : 0);
            }
            ctx.fireChannelReadComplete();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            count(0);
        }

        private void count(int bytes) {
            releaseBuffer();
            if (isCounted || bytes > 0) {
                isCounted = bytes > 0;
                hold(this, bytes).forEach(Holder::close);
            }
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
