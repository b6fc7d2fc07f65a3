package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The framing of a stream on its connection: either an HTTP body or WebSocket messages. */
interface StreamFraming {
    /** The headers of the request that opened the stream. */
    HttpHeaders headers();

    /** Writes the head of the response. Called once, before the first line. */
    void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines);

    /** Returns the message that carries one line of JSON. */
    ByteBufHolder line(ChannelHandlerContext ctx, String json);

    /** Returns the message that follows the last line. */
    Object end();
}
