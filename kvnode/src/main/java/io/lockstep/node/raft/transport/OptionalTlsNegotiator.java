package io.lockstep.node.raft.transport;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.List;

/**
 * Lets the peer port accept connections with and without TLS, while the members switch over one by one. A connection's
 * first byte tells which kind it is. This needs grpc-netty's internal API, because gRPC would otherwise send its
 * preface before that byte arrives.
 */
final class OptionalTlsNegotiator implements ProtocolNegotiator {
    private static final int TLS_HANDSHAKE = 22;

    private final ProtocolNegotiator tls;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    private OptionalTlsNegotiator(SslContext context) {
        this.tls = InternalProtocolNegotiators.serverTls(context);
    }

    static ServerCredentials credentials(SslContext context) {
        return InternalNettyServerCredentials.create(new OptionalTlsNegotiator(context));
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        Object start = InternalProtocolNegotiationEvent.getDefault();
        return new ByteToMessageDecoder() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
                if (event.getClass() != start.getClass()) {
                    super.userEventTriggered(ctx, event);
                }
            }

            @Override
            protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
                ProtocolNegotiator chosen = in.getByte(in.readerIndex()) == TLS_HANDSHAKE ? tls : plain;
                ctx.pipeline().addAfter(ctx.name(), null, chosen.newHandler(grpc));
                ctx.fireUserEventTriggered(start);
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
