package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

/** Sends a stream as WebSocket messages, one for each line. */
record WebSocketFraming(HttpHeaders headers) implements StreamFraming {
    @Override
    public void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines) {
        // The handshake has already sent the head of the response.
    }

    @Override
    public ByteBufHolder line(ChannelHandlerContext ctx, String json) {
        return new TextWebSocketFrame(json);
    }

    @Override
    public Object end() {
        return new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE);
    }
}
