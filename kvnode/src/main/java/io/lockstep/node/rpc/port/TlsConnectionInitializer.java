package io.lockstep.node.rpc.port;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

/** Starts TLS on a connection with the current certificate, and adds the protocol sniffer after it. */
final class TlsConnectionInitializer extends ChannelInboundHandlerAdapter {
    private final SslContext context;
    private final ChannelHandler sniffer;
    private final long handshakeTimeoutMillis;
    private final TlsHandshakeFailureLog log;

    TlsConnectionInitializer(
            SslContext context, ChannelHandler sniffer, long handshakeTimeoutMillis, TlsHandshakeFailureLog log) {
        this.context = context;
        this.sniffer = sniffer;
        this.handshakeTimeoutMillis = handshakeTimeoutMillis;
        this.log = log;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        SslHandler ssl = context.newHandler(ctx.alloc());
        ssl.setHandshakeTimeoutMillis(handshakeTimeoutMillis);
        Object client = ctx.channel().remoteAddress();
        ssl.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                log.failed(client, done.cause(), System.nanoTime());
            }
        });
        ctx.pipeline().addAfter(ctx.name(), null, sniffer);
        ctx.pipeline().replace(this, null, ssl);
    }
}
