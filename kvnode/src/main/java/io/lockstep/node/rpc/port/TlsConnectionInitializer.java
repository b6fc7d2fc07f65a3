package io.lockstep.node.rpc.port;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.ConnectingClients;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.rpc.grpc.GrpcProtocolNegotiation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds a connection's first bytes until its turn in the {@link TlsHandshakeQueue}. Then it starts TLS, and adds the
 * protocol sniffer after that. The time in the queue does not count against the client.
 */
final class TlsConnectionInitializer extends ByteToMessageDecoder {
    /** A client that sends more than one TLS record before the first response is not read until its turn. */
    private static final int MAX_HELD_BYTES = 16 << 10;

    /** The first byte of a TLS handshake. No HTTP request begins with it. */
    private static final int HANDSHAKE_RECORD = 22;

    private final PortTlsContexts tls;
    private final ProtocolSniffer sniffer;
    private final boolean alsoPlain;
    private final TlsHandshakeQueue handshakes;
    private final ConnectingClients connecting;
    private final IncompleteFrameLimit incomplete;
    private @Nullable Future<?> silence;
    private @Nullable Runnable queued;
    private String host = "";

    /** @param alsoPlain whether a client that does not begin a handshake is served without TLS */
    TlsConnectionInitializer(
            PortTlsContexts tls,
            ProtocolSniffer sniffer,
            boolean alsoPlain,
            TlsHandshakeQueue handshakes,
            ConnectingClients connecting,
            IncompleteFrameLimit incomplete) {
        this.tls = tls;
        this.sniffer = sniffer;
        this.alsoPlain = alsoPlain;
        this.handshakes = handshakes;
        this.connecting = connecting;
        this.incomplete = incomplete;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        silence = ctx.executor().schedule(() -> sniffer.drop(ctx), handshakes.timeoutMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (!GrpcProtocolNegotiation.isStart(event)) {
            super.userEventTriggered(ctx, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (alsoPlain && in.getByte(in.readerIndex()) != HANDSHAKE_RECORD) {
            ctx.pipeline().replace(this, null, sniffer);
            return;
        }
        ctx.channel().config().setAutoRead(in.readableBytes() < MAX_HELD_BYTES);
        if (queued == null) {
            stopTimeout();
            long arrivedNanos = System.nanoTime() - nanosInKernel(ctx.channel());
            queued = () -> start(ctx, arrivedNanos);
            host = ClientId.hostOf(ctx.channel().remoteAddress());
            handshakes.add(ctx.executor(), host, queued);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // The superclass would ask for more bytes, because nothing was decoded.
    }

    /** How long ago the client's bytes arrived; 0 if unknown. Most of a crowd waits for its connections to be accepted. */
    private static long nanosInKernel(Channel channel) {
        try {
            return channel instanceof EpollSocketChannel socket
                    ? TimeUnit.MILLISECONDS.toNanos(socket.tcpInfo().lastDataRecv())
                    : 0;
        } catch (ChannelException e) {
            return 0;
        }
    }

    private void start(ChannelHandlerContext ctx, long arrivedNanos) {
        long nowNanos = System.nanoTime();
        connecting.onWaitEnded(nowNanos - arrivedNanos, nowNanos);
        try {
            SslHandler ssl = tls.server(host).newHandler(ctx.alloc());
            tls.watch(ssl, host);
            tls.closeWhenUntrusted(ctx.channel(), ssl, nowNanos);
            incomplete.install(ctx.channel(), ssl);
            ssl.setHandshakeTimeoutMillis(handshakes.timeoutMillis());
            Object client = ctx.channel().remoteAddress();
            ssl.handshakeFuture().addListener(done -> {
                if (!done.isSuccess()) {
                    handshakes.failed(client, done.cause());
                }
            });
            ctx.channel().config().setAutoRead(true);
            ctx.pipeline().addAfter(ctx.name(), null, sniffer);
            ctx.pipeline().replace(this, null, ssl);
        } catch (RuntimeException e) {
            ctx.fireExceptionCaught(e).close();
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        stopTimeout();
        if (queued != null) {
            handshakes.remove(ctx.executor(), host, queued);
        }
    }

    private void stopTimeout() {
        if (silence != null) {
            silence.cancel(false);
        }
    }
}
