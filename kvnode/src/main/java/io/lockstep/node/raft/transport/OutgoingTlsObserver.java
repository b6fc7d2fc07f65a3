package io.lockstep.node.raft.transport;

import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.PeerAddress;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/**
 * Waits at the head of a new connection to a member until gRPC has started TLS on it. From then on, the connection's
 * failures are logged, and it is closed if the member's certificate is revoked.
 */
final class OutgoingTlsObserver extends ChannelInboundHandlerAdapter {
    private final PortTlsContexts contexts;
    private final PeerTlsFailureLog failures;
    private final PeerAddress peer;
    private final long beganNanos = System.nanoTime();

    OutgoingTlsObserver(PortTlsContexts contexts, PeerTlsFailureLog failures, PeerAddress peer) {
        this.contexts = contexts;
        this.failures = failures;
        this.peer = peer;
    }

    /** The first response of an HTTP proxy arrives before TLS starts. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        ChannelHandlerContext tls = ctx.pipeline().context(SslHandler.class);
        if (tls != null) {
            SslHandler handshake = (SslHandler) tls.handler();
            contexts.closeWhenUntrusted(ctx.channel(), handshake, beganNanos);
            handshake.handshakeFuture().addListener(done -> {
                if (!done.isSuccess()) {
                    report(done.cause());
                }
            });
            ctx.pipeline().addAfter(tls.name(), null, new FailureReporter()).remove(this);
        }
        ctx.fireChannelRead(bytes);
    }

    private void report(Throwable failure) {
        failures.failed("to peer " + peer.hostPort(), failure, () -> contexts.explainRefusal(true), System.nanoTime());
    }

    /** With TLS 1.3, the other member refuses a certificate only after this side has finished its handshake. */
    private final class FailureReporter extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            report(failure);
            ctx.fireExceptionCaught(failure);
        }
    }
}
