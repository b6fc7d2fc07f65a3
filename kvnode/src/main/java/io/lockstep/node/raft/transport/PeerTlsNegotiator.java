package io.lockstep.node.raft.transport;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Starts TLS on an incoming connection to the peer port, lets {@link PortTlsContexts} observe it, and logs why
 * a handshake has failed.
 *
 * <p>While the members are switching to TLS one by one, this class also accepts connections without TLS. It then uses
 * the first byte of a connection to tell whether the peer uses TLS. This requires grpc-netty's internal API, because
 * gRPC would otherwise send its HTTP/2 preface before that byte has arrived.
 */
final class PeerTlsNegotiator implements ProtocolNegotiator {
    private static final int TLS_HANDSHAKE = 22;

    private final PortTlsContexts contexts;
    private final PeerTlsFailureLog failures;
    private final BooleanSupplier alsoPlain;
    private final ProtocolNegotiator tls;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    private PeerTlsNegotiator(PortTlsContexts contexts, PeerTlsFailureLog failures, BooleanSupplier alsoPlain) {
        this.failures = failures;
        this.contexts = contexts;
        this.alsoPlain = alsoPlain;
        this.tls = InternalProtocolNegotiators.serverTls(contexts.server(PortTlsContexts.ANY_HOST));
    }

    static ServerCredentials credentials(
            PortTlsContexts contexts, PeerTlsFailureLog failures, BooleanSupplier alsoPlain) {
        return InternalNettyServerCredentials.create(new PeerTlsNegotiator(contexts, failures, alsoPlain));
    }

    @Override
    public AsciiString scheme() {
        return (alsoPlain.getAsBoolean() ? plain : tls).scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        boolean sniffs = alsoPlain.getAsBoolean();
        Object start = InternalProtocolNegotiationEvent.getDefault();
        return new ByteToMessageDecoder() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
                if (event.getClass() != start.getClass()) {
                    super.userEventTriggered(ctx, event);
                } else if (!sniffs) {
                    negotiate(ctx, tls);
                }
            }

            @Override
            protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
                negotiate(ctx, in.getByte(in.readerIndex()) == TLS_HANDSHAKE ? tls : plain);
            }

            private void negotiate(ChannelHandlerContext ctx, ProtocolNegotiator chosen) {
                long beganNanos = System.nanoTime();
                ctx.pipeline().addAfter(ctx.name(), null, chosen.newHandler(grpc));
                ctx.fireUserEventTriggered(start);
                SslHandler handshake = ctx.pipeline().get(SslHandler.class);
                if (handshake != null) {
                    observe(ctx.channel(), handshake, beganNanos);
                }
                ctx.pipeline().remove(this);
            }
        };
    }

    private void observe(Channel channel, SslHandler handshake, long beganNanos) {
        contexts.watch(handshake, PortTlsContexts.ANY_HOST);
        contexts.closeWhenUntrusted(channel, handshake, beganNanos);
        String host = ClientId.hostOf(channel.remoteAddress());
        handshake.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                failures.failed(
                        "from peer " + host, done.cause(), () -> contexts.explainRefusal(false), System.nanoTime());
            }
        });
    }

    @Override
    public void close() {
        tls.close();
        plain.close();
    }
}
