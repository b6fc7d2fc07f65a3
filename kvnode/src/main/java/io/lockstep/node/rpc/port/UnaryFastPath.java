package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the most common calls of a connection straight from their HTTP/2 frames, without grpc-java.
 *
 * <p><b>Problem.</b> For each call, grpc-java builds a stream, a deframer, a framer, a context and a timer, and queues
 * three writes. For a get, that costs several times as much as the read itself.
 *
 * <p><b>Rule.</b> The headers of a call to one of the given methods are held back. If its whole request follows in one
 * frame, and nothing about it is unusual, the call is served here. In every other case gRPC gets the headers and all
 * later frames: the request is large, compressed or unreadable, or it has not arrived within
 * one to two times {@link #HOLD_MILLIS}. So gRPC still handles every error of its protocol, and netty every error of HTTP/2.
 *
 * <p>Fast-path calls and gRPC's calls both lead to {@link UnaryCall}, so limits, permissions and metrics are the same.
 * Runs on the event loop.
 */
final class UnaryFastPath extends Http2FrameListenerDecorator {
    /**
     * Some clients and proxies send the headers and the request separately. The calls that are held back meanwhile are
     * bounded in number, but do not count as open calls yet.
     */
    private static final long HOLD_MILLIS = 50;

    private final Map<AsciiString, UnaryMethod<?, ?>> methods;
    private final GrpcConnection connection;
    private final Http2ConnectionHandler handler;
    private final Http2Connection.PropertyKey served;
    private final Credentials credentials;
    private final SocketBacklog backlog = new SocketBacklog(System.nanoTime());

    /** The headers that are held back, by stream id. Bounded by the limit on streams per connection. */
    private final IntObjectMap<Held> held = new IntObjectHashMap<>();

    private boolean handOverScheduled;

    private record Held(UnaryMethod<?, ?> method, Http2Headers headers) {}

    private record Served(UnaryCall<?, ?> call, FastPathReply<?> reply) {}

    private UnaryFastPath(
            Map<AsciiString, UnaryMethod<?, ?>> methods, GrpcConnection connection, Credentials credentials) {
        super(connection.handler().decoder().frameListener());
        this.methods = methods;
        this.connection = connection;
        this.handler = connection.handler();
        this.served = handler.connection().newKey();
        this.credentials = credentials;
    }

    /**
     * Intercepts the frames for gRPC's listener. Must be called before the first frame is read.
     *
     * @param methods the methods to serve directly, by path
     */
    static void install(
            Map<AsciiString, UnaryMethod<?, ?>> methods, GrpcConnection connection, Credentials credentials) {
        UnaryFastPath fastPath = new UnaryFastPath(methods, connection, credentials);
        fastPath.handler.decoder().frameListener(fastPath);
        fastPath.handler.decoder().frameListener(new BacklogShedder(methods, connection, fastPath.backlog));
        fastPath.handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                fastPath.onClosed(stream);
            }
        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        connection.onRequestFrame();
        handOver(ctx, stream);
        UnaryMethod<?, ?> method =
                endOfStream || !(headers.path() instanceof AsciiString path) ? null : methods.get(path);
        if (method == null) {
            connection.starting(stream);
            super.onHeadersRead(ctx, stream, headers, dependency, weight, exclusive, padding, endOfStream);
            return;
        }
        held.put(stream, new Held(method, headers));
        if (!handOverScheduled) {
            handOverScheduled = true;
            ctx.executor().execute(() -> afterRead(ctx));
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        connection.onRequestFrame();
        Held call = held.get(stream);
        if (call != null && endOfStream && isOneMessage(data) && serve(call.method, call.headers, stream, data)) {
            return data.readableBytes() + padding;
        }
        handOver(ctx, stream);
        UnreadRequestLimiter unread = connection.unreadRequests(handler.connection().stream(stream));
        if (unread == null) {
            return super.onDataRead(ctx, stream, data, padding, endOfStream);
        }
        ByteBuf frame = unread.beforeFrame(data);
        try {
            return super.onDataRead(ctx, stream, frame, padding, endOfStream);
        } finally {
            frame.release();
            unread.afterFrame();
        }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long errorCode) throws Http2Exception {
        handOver(ctx, stream);
        connection.cancelling(stream);
        super.onRstStreamRead(ctx, stream, errorCode);
    }

    /**
     * Whether the frame holds exactly one uncompressed gRPC message. Its size needs no check, since a frame is smaller
     * than any limit for messages.
     */
    private static boolean isOneMessage(ByteBuf data) {
        return data.readableBytes() >= GrpcConnection.PREFIX_BYTES
                && data.getByte(data.readerIndex()) == 0
                && data.getInt(data.readerIndex() + 1) == data.readableBytes() - GrpcConnection.PREFIX_BYTES;
    }

    /** Serves the call directly. Returns false, and changes nothing, if gRPC must handle it. */
    private <Q extends Message, R> boolean serve(UnaryMethod<Q, R> method, Http2Headers headers, int id, ByteBuf data) {
        Metadata metadata = GrpcHeaders.metadata(headers);
        CharSequence timeout = headers.get(GrpcHeaders.TIMEOUT);
        long clientNanos = timeout == null ? GrpcTimeout.NONE : GrpcTimeout.nanos(timeout);
        if (metadata == null || (timeout != null && clientNanos == GrpcTimeout.NONE)) {
            return false;
        }
        Q request = parse(method, data);
        if (request == null) {
            return false;
        }
        held.remove(id);
        Http2Stream stream = handler.connection().stream(id);
        FastPathReply<R> reply = new FastPathReply<>(method.rpc().method(), connection, stream);
        UnaryCall<Q, R> call = method.begin(reply, clientNanos, credentials, metadata);
        if (call != null) {
            stream.setProperty(served, new Served(call, reply));
            call.serve(request, metadata);
        }
        return true;
    }

    private static <Q extends Message> @Nullable Q parse(UnaryMethod<Q, ?> method, ByteBuf data) {
        int start = data.readerIndex();
        try {
            return method.rpc().method().parseRequest(new Body(data.skipBytes(GrpcConnection.PREFIX_BYTES)));
        } catch (StatusRuntimeException unreadable) {
            return null;
        } finally {
            data.readerIndex(start);
        }
    }

    private void onClosed(Http2Stream stream) {
        held.remove(stream.id());
        UnreadRequestLimiter unread = connection.unreadRequests(stream);
        if (unread != null) {
            unread.close();
        }
        Served ended = stream.removeProperty(served);
        if (ended != null) {
            if (!ended.reply.isClosed()) {
                ended.call.cancel();
            }
            ended.call.end();
        }
    }

    /** Gives gRPC the headers of this stream, if they are held back. */
    private void handOver(ChannelHandlerContext ctx, int stream) throws Http2Exception {
        Held call = held.remove(stream);
        if (call != null && !handler.connection().stream(stream).isResetSent()) {
            connection.starting(stream);
            super.onHeadersRead(ctx, stream, call.headers, 0, Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT, false, 0, false);
        }
    }

    /** Most requests come in the same read as their headers, and so need no timer. */
    private void afterRead(ChannelHandlerContext ctx) {
        handOverScheduled = !held.isEmpty();
        if (handOverScheduled) {
            List<Integer> waiting = List.copyOf(held.keySet());
            ctx.executor().schedule(() -> handOverLate(ctx, waiting), HOLD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Passes calls whose requests are still missing to gRPC, which counts them and enforces their deadlines. Calls that
     * have only just arrived stay here. So do all while their requests may be waiting in the socket.
     */
    private void handOverLate(ChannelHandlerContext ctx, List<Integer> streams) {
        for (int stream : backlog.exists(System.nanoTime()) ? List.<Integer>of() : streams) {
            try {
                handOver(ctx, stream);
            } catch (Http2Exception e) {
                handler.onError(ctx, false, e);
            }
        }
        connection.flush();
        afterRead(ctx);
    }

    /** A request body that reports its length, which lets gRPC parse it from a single array. */
    private static final class Body extends ByteBufInputStream implements KnownLength {
        Body(ByteBuf message) {
            super(message);
        }
    }
}
