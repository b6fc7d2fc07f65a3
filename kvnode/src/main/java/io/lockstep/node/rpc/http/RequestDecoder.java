package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one request at a time. Pipelined requests stay undecoded until {@link #next}, and reading from the socket
 * pauses, because a request of twenty bytes takes a kilobyte once it is decoded. Runs on the connection's event loop.
 */
final class RequestDecoder extends HttpRequestDecoder {
    /** Learns of the bytes of a request whose head is not complete yet. */
    interface HeadListener {
        void onBytes(int bytes, int totalBytes);
    }

    private final HeadListener heads;
    private @Nullable ChannelHandlerContext ctx;

    /** How much of the next request's head has arrived; negative while a request is in progress. */
    private int headBytes;

    /** Whether a complete request has been passed on, so that the next one must stay undecoded. */
    private boolean isTaken;

    /** Whether the consumer of the request's body is ready for more of it. */
    private boolean isWanted = true;

    /** Whether all further input is dropped. */
    private boolean isOver;

    RequestDecoder(HttpLimits limits, HeadListener heads) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.maxRequestLineBytes())
                .setMaxHeaderSize(limits.maxHeaderBytes()));
        this.heads = heads;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (headBytes >= 0 && !isOver && message instanceof ByteBuf bytes) {
            int more = headBytes == 0 ? actualReadableBytes() + bytes.readableBytes() : bytes.readableBytes();
            headBytes += more;
            heads.onBytes(more, headBytes);
        }
        super.channelRead(context, message);
        readOrNot(context);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (isTaken || !isWanted) {
            // Bypass the superclass, which would read more from the socket because the last read produced no message.
            context.fireChannelReadComplete();
        } else {
            super.channelReadComplete(context);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (isOver) {
            in.skipBytes(in.readableBytes());
        } else if (!isTaken) {
            super.decode(context, in, out);
            headBytes = out.isEmpty() ? headBytes : -1;
            isTaken = !out.isEmpty() && out.get(out.size() - 1) instanceof LastHttpContent;
        }
    }

    /** Continues with the next request, after the current one has been answered. */
    void next() {
        ChannelHandlerContext context = Objects.requireNonNull(ctx);
        isTaken = false;
        isWanted = true;
        headBytes = 0;
        try {
            if (actualReadableBytes() > 0) {
                channelRead(context, Unpooled.EMPTY_BUFFER);
            }
        } catch (Exception e) {
            context.fireExceptionCaught(e);
        }
        readOrNot(context);
    }

    /** Sets whether the consumer is ready for more of the body. */
    void want(boolean more) {
        isWanted = more;
        if (ctx != null) {
            readOrNot(ctx);
        }
    }

    /**
     * Pauses or resumes reading. Reading continues while a request is answered, to notice a disconnect, but only until
     * bytes of the next request arrive.
     */
    private void readOrNot(ChannelHandlerContext context) {
        boolean isFull = isTaken && !isOver && actualReadableBytes() > 0;
        context.channel().config().setAutoRead(isOver || (isWanted && !isFull));
    }

    /** Reads and drops all further input. */
    void discardAll() {
        isOver = true;
        want(true);
    }
}
