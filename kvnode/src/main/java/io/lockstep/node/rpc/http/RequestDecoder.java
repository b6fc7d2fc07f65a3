package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one request at a time. Pipelined requests stay undecoded until {@link #next}, and reading from the socket
 * pauses, because a request of twenty bytes takes a kilobyte once it is decoded. Runs on the connection's event loop.
 */
final class RequestDecoder extends HttpRequestDecoder {
    /** How long the connection stays open after its last answer, for a client that is still sending. */
    private static final long LINGER_MILLIS = 1_000;

    private final HttpTimeoutHandler timeouts;
    private @Nullable ChannelHandlerContext ctx;

    /** Whether a complete request has been passed on, so that the next one must stay undecoded. */
    private boolean isTaken;

    /**
     * Whether the current request has been answered. The next request still waits until the client has read most of the
     * answer.
     */
    private boolean isAnswered;

    /** Whether the consumer of the request's body is ready for more of it. */
    private boolean isWanted = true;

    /** Whether the last answer has been written. All further input is dropped. */
    private boolean isOver;

    RequestDecoder(HttpLimits limits, HttpTimeoutHandler timeouts) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.maxRequestLineBytes())
                .setMaxHeaderSize(limits.maxHeaderBytes()));
        this.timeouts = timeouts;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        super.channelRead(context, message);
        readOrNot(context);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (isTaken) {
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
            isTaken = !out.isEmpty() && out.get(out.size() - 1) instanceof LastHttpContent;
        }
    }

    /** Continues with the next request, after the current one has been answered. */
    void next() {
        isAnswered = true;
        if (ctx != null) {
            timeouts.idle(ctx);
            decodeNext(ctx);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
        decodeNext(context);
        super.channelWritabilityChanged(context);
    }

    private void decodeNext(ChannelHandlerContext context) {
        if (!isAnswered || !context.channel().isWritable()) {
            return;
        }
        isAnswered = false;
        isTaken = false;
        isWanted = true;
        int bytes = actualReadableBytes();
        if (bytes > 0) {
            timeouts.receiving(context, bytes);
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
            } catch (Exception e) {
                context.fireExceptionCaught(e);
            }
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

    /**
     * Closes the connection after a delay. A client that is still sending would otherwise get a reset instead of the
     * answer.
     *
     * @param last the final response; null if it has been written already
     */
    void end(@Nullable FullHttpResponse last) {
        if (ctx == null || isOver) {
            return;
        }
        ChannelHandlerContext context = ctx;
        isOver = true;
        timeouts.answering();
        readOrNot(context);
        context.writeAndFlush(last == null ? Unpooled.EMPTY_BUFFER : last).addListener(sent -> {
            if (context.channel() instanceof DuplexChannel duplex
                    && context.pipeline().get(SslHandler.class) == null) {
                duplex.shutdownOutput();
            }
            context.executor().schedule(() -> context.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        });
    }
}
