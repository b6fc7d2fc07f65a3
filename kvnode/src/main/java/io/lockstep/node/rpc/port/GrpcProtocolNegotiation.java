package io.lockstep.node.rpc.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.lockstep.node.rpc.auth.Credentials;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.SSLSession;

/**
 * Lets our handlers inspect a connection before gRPC gets it. This is the client port's only class that uses
 * grpc-netty's internal API. gRPC's pipeline for a new connection is {@code [negotiation handler,
 * WriteBufferingAndExceptionHandler]}. The second handler closes any connection that does not become gRPC's, so it is
 * removed from HTTP/1 connections.
 */
final class GrpcProtocolNegotiation {
    private static final String WRITE_BUFFER = "io.grpc.netty.WriteBufferingAndExceptionHandler";

    private GrpcProtocolNegotiation() {}

    /**
     * Fails at startup, instead of at the first connection, if a newer gRPC lacks the handler that this class relies
     * on.
     */
    static void requireKnownGrpc() {
        try {
            Class.forName(WRITE_BUFFER, false, GrpcHttp2ConnectionHandler.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "this grpc-netty has no " + WRITE_BUFFER + ": see " + GrpcProtocolNegotiation.class, e);
        }
    }

    /** Returns server credentials that start each new connection with the given handler. */
    static ServerCredentials credentials(
            boolean tls, Function<GrpcHttp2ConnectionHandler, ChannelHandler> firstHandler) {
        return InternalNettyServerCredentials.create(new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return AsciiString.of(tls ? "https" : "http");
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
                return firstHandler.apply(grpcHandler);
            }

            @Override
            public void close() {}
        });
    }

    /**
     * Hands the connection to gRPC: adds gRPC's handlers after the calling handler, which must then remove itself.
     *
     * @param direct the methods for {@link UnaryFastPath}
     */
    static void becomeGrpc(
            ChannelHandlerContext ctx,
            GrpcHttp2ConnectionHandler grpcHandler,
            Map<AsciiString, UnaryMethod<?, ?>> direct) {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress());
        GrpcConnection connection = new GrpcConnection(ctx.channel(), grpcHandler);
        connection.attachTo(attributes);
        SslHandler ssl = ctx.pipeline().get(SslHandler.class);
        SSLSession session = ssl == null ? null : ssl.engine().getSession();
        if (session != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
        }
        UnaryFastPath.install(direct, connection, Credentials.of(session));
        MetadataSizeLimiter.install(connection);
        ctx.pipeline().addBefore(ctx.name(), null, new WriteCoalescingHandler());
        ctx.pipeline().addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpcHandler));
        ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                InternalProtocolNegotiationEvent.getDefault(), attributes.build()));
    }

    /** Takes the connection away from gRPC. */
    static void leaveGrpc(ChannelPipeline pipeline) {
        for (Map.Entry<String, ChannelHandler> handler : pipeline.toMap().entrySet()) {
            if (handler.getValue().getClass().getName().equals(WRITE_BUFFER)) {
                pipeline.remove(handler.getKey());
                return;
            }
        }
        throw new IllegalStateException("no " + WRITE_BUFFER + " in " + pipeline);
    }

    /** Whether the event is gRPC's signal to start negotiating. It must be held back until the protocol is known. */
    static boolean isStart(Object event) {
        return event.getClass() == InternalProtocolNegotiationEvent.getDefault().getClass();
    }
}
