package io.lockstep.node.raft.transport;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Starts TLS on an incoming connection to the peer port, and lets {@link PortTlsContexts} observe the TLS handshake.
 *
 * <p>While the members are switching to TLS one by one, this class also accepts connections without TLS. It then uses
 * the first byte of a connection to tell whether the peer uses TLS. This requires grpc-netty's internal API, because
 * gRPC would otherwise send its HTTP/2 preface before that byte has arrived.
 */
final class PeerTlsNegotiator implements ProtocolNegotiator {
    private static final int TLS_HANDSHAKE = 22;

    private final PortTlsContexts contexts;
    private final BooleanSupplier alsoPlain;
    private final ProtocolNegotiator tls;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    private PeerTlsNegotiator(PortTlsContexts contexts, BooleanSupplier alsoPlain) {
        this.contexts = contexts;
        this.alsoPlain = alsoPlain;
        this.tls = InternalProtocolNegotiators.serverTls(contexts.server(PortTlsContexts.ANY_HOST));
    }

    static ServerCredentials credentials(PortTlsContexts contexts, BooleanSupplier alsoPlain) {
        return InternalNettyServerCredentials.create(new PeerTlsNegotiator(contexts, alsoPlain));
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
                ctx.pipeline().addAfter(ctx.name(), null, chosen.newHandler(grpc));
                ctx.fireUserEventTriggered(start);
                SslHandler handshake = ctx.pipeline().get(SslHandler.class);
                if (handshake != null) {
                    contexts.watch(handshake, PortTlsContexts.ANY_HOST);
                }
                ctx.pipeline().remove(this);
            }
        };
    }

    @Override
    public void close() {
        tls.close();
        plain.close();
    }
}
