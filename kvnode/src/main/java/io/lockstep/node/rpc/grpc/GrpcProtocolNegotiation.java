package io.lockstep.node.rpc.grpc;

import io.grpc.Attributes;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.lockstep.node.rpc.http.ExposedHttpPaths;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.function.Function;

/**
 * Lets our handlers inspect a connection before gRPC gets it. gRPC's
 * pipeline for a new connection is {@code [negotiation handler,
 * WriteBufferingAndExceptionHandler]}. The second handler closes any connection that does not become gRPC's, so it is
 * removed from HTTP/1 connections.
 */
public final class GrpcProtocolNegotiation {
    private static final String WRITE_BUFFER = "io.grpc.netty.WriteBufferingAndExceptionHandler";

    private final GrpcHttp2ConnectionHandler grpc;

    private GrpcProtocolNegotiation(GrpcHttp2ConnectionHandler grpc) {
        this.grpc = grpc;
    }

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
    public static ServerCredentials credentials(
            boolean tls, Function<GrpcProtocolNegotiation, ChannelHandler> firstHandler) {
        return InternalNettyServerCredentials.create(new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return AsciiString.of(tls ? "https" : "http");
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
                return firstHandler.apply(new GrpcProtocolNegotiation(grpcHandler));
            }

            @Override
            public void close() {}
        });
    }

    /** Returns the handler that decodes the connection's frames once it is gRPC's. */
    public ByteToMessageDecoder decoder() {
        return grpc;
    }

    /** Hands the connection to gRPC: adds gRPC's handlers after the calling handler, which must then remove itself. */
    public void becomeGrpc(ChannelHandlerContext ctx, GrpcEntrance entrance, ExposedHttpPaths paths) {
        Attributes attributes = entrance.serve(ctx, grpc, paths);
        ctx.pipeline().addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
        ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                InternalProtocolNegotiationEvent.getDefault(), attributes));
    }

    /** Takes the connection away from gRPC. */
    public static void leaveGrpc(ChannelPipeline pipeline) {
        for (Map.Entry<String, ChannelHandler> handler : pipeline.toMap().entrySet()) {
            if (handler.getValue().getClass().getName().equals(WRITE_BUFFER)) {
                pipeline.remove(handler.getKey());
                return;
            }
        }
        throw new IllegalStateException("no " + WRITE_BUFFER + " in " + pipeline);
    }

    /** Whether the event is gRPC's signal to start negotiating. It must be held back until the protocol is known. */
    public static boolean isStart(Object event) {
        return event.getClass() == InternalProtocolNegotiationEvent.getDefault().getClass();
    }
}
