package io.lockstep.node.rpc.grpc;

import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.http.ExposedHttpPaths;
import io.lockstep.node.rpc.http.HttpEntrance;
import io.lockstep.proto.write.WritesGrpc;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Binds the methods to grpc-java, and sets up the connections that speak HTTP/2. */
public final class GrpcEntrance {
    /** netty's limit for one block of headers. A connection decodes only one at a time. */
    private static final int MAX_DECODED_HEADER_BYTES = 256 << 10;

    private static final MethodDescriptor.Marshaller<InputStream> UNPARSED = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private final Calls calls;
    private final HttpEntrance http;
    private final AdmissionControl admission;
    private final int maxStreams;

    /** The methods on keys, by path. They are the most frequent, and end by deadlines of their own, so they don't need gRPC's timer. */
    private final Map<AsciiString, Calls.Method> fastMethods = new HashMap<>();

    /** @param maxStreams the limit for one connection */
    public GrpcEntrance(Calls calls, HttpEntrance http, AdmissionControl admission, int maxStreams) {
        GrpcProtocolNegotiation.requireKnownGrpc();
        this.calls = calls;
        this.http = http;
        this.admission = admission;
        this.maxStreams = maxStreams;
        Set<String> onKeys = Set.of(KVGrpc.SERVICE_NAME, WritesGrpc.SERVICE_NAME);
        for (Calls.Method method : calls.methods()) {
            if (method.rpc() instanceof UnaryRpc<?, ?> rpc
                    && onKeys.contains(rpc.method().getServiceName())) {
                fastMethods.put(AsciiString.of("/" + rpc.name()), method);
            }
        }
    }

    /** Adds the methods to a server, which must run each call on one of the loops. */
    public void addServices(ServerBuilder<?> server, EventLoops loops) {
        Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
        for (Calls.Method method : calls.methods()) {
            MethodDescriptor.Builder<InputStream, Object> unparsed =
                    method.descriptor().toBuilder(UNPARSED, method.descriptor().getResponseMarshaller());
            // A file bypasses gRPC, which lets only a streaming call end without a message. The client sees no
            // difference.
            if (method.rpc() instanceof UnaryRpc<?, ?> rpc && rpc.mayAnswerInPieces()) {
                unparsed.setType(MethodDescriptor.MethodType.SERVER_STREAMING);
            }
            services.computeIfAbsent(method.descriptor().getServiceName(), ServerServiceDefinition::builder)
                    .addMethod(
                            unparsed.build(),
                            (grpc, metadata) -> new ServerCallExchange(
                                            grpc, method, calls, () -> Objects.requireNonNull(loops.current()))
                                    .start(metadata));
        }
        services.values().forEach(service -> server.addService(service.build()));
    }

    /** Sets the limits that {@link FrameRouter} expects. */
    public void limit(NettyServerBuilder server) {
        server.maxConcurrentCallsPerConnection(Math.min(GrowingStreamLimit.FIRST, maxStreams))
                .maxInboundMetadataSize(MAX_DECODED_HEADER_BYTES);
    }

    /** Sets up a connection before its first frame is read, and returns what its calls know of it. */
    Attributes serve(ChannelHandlerContext ctx, GrpcHttp2ConnectionHandler grpc, ExposedHttpPaths paths) {
        SocketAddress client = ctx.channel().remoteAddress();
        SslHandler ssl = ctx.pipeline().get(SslHandler.class);
        WriteCoalescingHandler writes = new WriteCoalescingHandler();
        ctx.pipeline().addBefore(ctx.name(), null, writes);
        GrpcConnection connection = new GrpcConnection(
                ctx.channel(),
                grpc,
                Caller.at(
                        client, Credentials.of(ssl == null ? null : ssl.engine().getSession())),
                writes);
        FrameRouter router = new FrameRouter(connection, this, paths);
        grpc.decoder().frameListener(router);
        grpc.connection()
                .addListener(new StreamLimitMonitor(
                        grpc.connection(),
                        maxStreams,
                        ctx.executor(),
                        () -> admission.reportStreamLimit(client, maxStreams)));
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                router.onStreamClosed(stream);
            }

            // gRPC and netty close such connections by themselves.
            // INTERNAL_ERROR also follows a client's own reset of the socket.
            @Override
            public void onGoAwaySent(int lastStream, long errorCode, ByteBuf details) {
                if (errorCode != Http2Error.NO_ERROR.code() && errorCode != Http2Error.INTERNAL_ERROR.code()) {
                    admission.reportDrop(DropReason.PROTOCOL_ERROR, client);
                }
            }
        });
        return connection.attributes();
    }

    Calls.@Nullable Method fastMethod(@Nullable CharSequence path) {
        return path instanceof AsciiString text ? fastMethods.get(text) : null;
    }

    Calls calls() {
        return calls;
    }

    HttpEntrance http() {
        return http;
    }

    AdmissionControl admission() {
        return admission;
    }

    int maxStreams() {
        return maxStreams;
    }
}
