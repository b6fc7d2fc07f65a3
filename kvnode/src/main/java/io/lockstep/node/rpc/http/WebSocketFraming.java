package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

/** Sends a stream as WebSocket messages, one for each line. */
record WebSocketFraming(HttpHeaders headers) implements StreamFraming {
    @Override
    public void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines) {
        // The handshake has already sent the head of the response.
    }

    @Override
    public ChannelFuture write(ChannelHandlerContext ctx, ByteBuf piece, int offset, int lineBytes) {
        boolean last = offset + piece.readableBytes() == lineBytes;
        return ctx.writeAndFlush(
                offset == 0 ? new TextWebSocketFrame(last, 0, piece) : new ContinuationWebSocketFrame(last, 0, piece));
    }

    @Override
    public Object end() {
        return new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE);
    }
}
