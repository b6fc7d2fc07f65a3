package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import org.jspecify.annotations.Nullable;

/**
 * Answers the pings of a WebSocket, with at most one pong in flight. Of the pings that arrive meanwhile only the newest
 * is answered, as RFC 6455 allows (section 5.5.3). So pongs can't pile up for a client that does not read. Runs on the
 * connection's event loop.
 */
final class WebSocketPingHandler extends SimpleChannelInboundHandler<PingWebSocketFrame> {
    private boolean isWriting;

    /** The payload of the newest ping without a pong: at most 125 bytes. */
    private byte @Nullable [] unanswered;

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, PingWebSocketFrame ping) {
        unanswered = ByteBufUtil.getBytes(ping.content());
        answer(ctx);
    }

    private void answer(ChannelHandlerContext ctx) {
        byte[] payload = unanswered;
        if (payload == null || isWriting) {
            return;
        }
        unanswered = null;
        isWriting = true;
        ctx.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(payload)))
                .addListener(sent -> {
                    isWriting = false;
                    answer(ctx);
                });
    }
}
