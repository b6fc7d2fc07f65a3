package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The framing of a stream on its connection: either an HTTP body or WebSocket messages. */
interface StreamFraming {
    /** The headers of the request that opened the stream. */
    HttpHeaders headers();

    /** Writes the head of the response. Called once, before the first line. */
    void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines);

    /**
     * Writes and flushes a piece of one line of JSON.
     *
     * @param offset where the piece starts in the line
     */
    ChannelFuture write(ChannelHandlerContext ctx, ByteBuf piece, int offset, int lineBytes);

    /** Returns the message that follows the last line. */
    Object end();
}
