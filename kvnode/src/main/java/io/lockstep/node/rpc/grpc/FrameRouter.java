package io.lockstep.node.rpc.grpc;

import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.http.ExposedHttpPaths;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import java.util.Map;

/**
 * Decides who gets each stream of an HTTP/2 connection: the JSON gateway and the pages, the {@link UnaryFastPath}, or
 * grpc-java. A reverse proxy sends all of them over one connection. Runs on the event loop.
 */
final class FrameRouter extends Http2FrameListenerDecorator {
    /**
     * The metadata limit of a call, which is gRPC's default. Every open call may hold this much memory. netty's own limit
     * would reset the stream or close the connection, so it is set much higher.
     */
    private static final int MAX_METADATA_BYTES = 8 << 10;

    private final GrpcConnection connection;
    private final GrpcEntrance port;
    private final ExposedHttpPaths paths;
    private final GrowingStreamLimit streamLimit;
    private final BacklogShedder backlog;
    private final UnaryFastPath fastPath;
    private int newestStream;

    FrameRouter(GrpcConnection connection, GrpcEntrance port, ExposedHttpPaths paths) {
        super(connection.handler().decoder().frameListener());
        this.connection = connection;
        this.port = port;
        this.paths = paths;
        this.streamLimit = new GrowingStreamLimit(connection.handler(), port.maxStreams());
        this.backlog = new BacklogShedder(connection, port.admission());
        this.fastPath = new UnaryFastPath(connection, port.calls(), backlog, this);
        streamLimit.liftNettysLimit();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        connection.onRequestFrame();
        if (id <= newestStream) {
            onTrailers(ctx, id, headers, endOfStream);
            return;
        }
        newestStream = id;
        if (streamLimit.isExceeded()) {
            connection.reset(id, Http2Error.REFUSED_STREAM);
            connection.flushSoon();
            return;
        }
        int bytes = GrpcHeaders.sizeBytes(headers);
        Calls.Method method = endOfStream ? null : port.fastMethod(headers.path());
        if (method == null) {
            streamLimit.onStream(ctx, id, String.valueOf(headers.path()));
        }
        if (bytes > MAX_METADATA_BYTES) {
            refuseMetadata(id, headers, bytes, endOfStream);
        } else if (isPlainHttp(headers)) {
            Http2Link.open(
                    connection, id, port.http().router(connection.channel(), paths, false), headers, endOfStream);
        } else if (method == null) {
            toGrpc(ctx, id, headers, endOfStream);
        } else if (backlog.isLate(ctx, headers)) {
            fastPath.refuse(id, method);
        } else {
            fastPath.hold(ctx, id, method, headers);
        }
    }

    private void onTrailers(ChannelHandlerContext ctx, int id, Http2Headers trailers, boolean endOfStream)
            throws Http2Exception {
        if (GrpcHeaders.sizeBytes(trailers) > MAX_METADATA_BYTES) {
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "the trailers are too large");
        }
        fastPath.handOver(ctx, id);
        GrpcConnection.StreamOwner owner = connection.owner(connection.stream(id));
        if (owner != null && !(owner instanceof UnreadRequestLimiter)) {
            owner.onData(Unpooled.EMPTY_BUFFER, true);
        } else {
            toGrpc(ctx, id, trailers, endOfStream);
        }
    }

    /**
     * Whether the headers start a request that is not gRPC. Headers without a method or path are left for gRPC to reject.
     * A call from a forbidden origin counts as plain HTTP, so that it is refused there.
     */
    private boolean isPlainHttp(Http2Headers headers) {
        CharSequence origin = headers.get(HttpHeaderNames.ORIGIN);
        boolean isForbidden = origin != null && !port.http().access().allowsOrigin(origin.toString());
        return (isForbidden || !GrpcHeaders.isGrpc(headers)) && headers.method() != null && headers.path() != null;
    }

    private void refuseMetadata(int id, Http2Headers request, int bytes, boolean endOfStream) {
        connection.write(
                id,
                GrpcHeaders.isGrpc(request)
                        ? GrpcHeaders.trailersOnly(ErrorMapping.metadataTooLarge(bytes, MAX_METADATA_BYTES), Map.of())
                        : ReadOnlyHttp2Headers.serverHeaders(
                                false, HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.codeAsText()),
                true);
        if (!endOfStream) {
            connection.reset(id, Http2Error.NO_ERROR);
        }
        connection.flushSoon();
    }

    void toGrpc(ChannelHandlerContext ctx, int id, Http2Headers headers, boolean endOfStream) throws Http2Exception {
        connection.starting(id);
        super.onHeadersRead(ctx, id, headers, 0, Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT, false, 0, endOfStream);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        connection.onRequestFrame();
        if (endOfStream && fastPath.serve(id, data)) {
            return data.readableBytes() + padding;
        }
        fastPath.handOver(ctx, id);
        return switch (connection.owner(connection.stream(id))) {
            case null -> super.onDataRead(ctx, id, data, padding, endOfStream);
            case UnreadRequestLimiter unread -> {
                ByteBuf frame = unread.beforeFrame(data);
                try {
                    yield super.onDataRead(ctx, id, frame, padding, endOfStream);
                } finally {
                    frame.release();
                    unread.afterFrame();
                }
            }
            case GrpcConnection.StreamOwner owner -> owner.onData(data, endOfStream) + padding;
        };
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int id, long errorCode) throws Http2Exception {
        fastPath.handOver(ctx, id);
        connection.cancelling(id);
        super.onRstStreamRead(ctx, id, errorCode);
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        streamLimit.liftNettysLimit();
        super.onSettingsAckRead(ctx);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long payload) throws Http2Exception {
        if (!backlog.onPingAck(payload)) {
            super.onPingAckRead(ctx, payload);
        }
    }

    void onStreamClosed(Http2Stream stream) {
        fastPath.forget(stream.id());
        streamLimit.onStreamClosed(stream);
        GrpcConnection.StreamOwner owner = connection.owner(stream);
        if (owner != null) {
            owner.onClosed();
        }
    }
}
