package io.lockstep.node.rpc.grpc;

import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.call.Call;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the most common calls of a connection straight from their HTTP/2 frames, without grpc-java.
 *
 * <p><b>Problem.</b> For each call, grpc-java builds a stream, a deframer, a framer, a context and a timer, and queues
 * three writes. For a get, that costs several times as much as the read itself.
 *
 * <p><b>Rule.</b> The headers of a call to a method on keys are held back. If its whole request follows in one
 * frame, and nothing about it is unusual, the call is served here. In every other case gRPC gets the headers and all
 * later frames: the request is large, compressed or unreadable, or it has not arrived within
 * one to two times {@link #HOLD_MILLIS}. So gRPC still handles every error of its protocol, and netty every error of HTTP/2.
 *
 * <p>Fast-path calls and gRPC's calls both lead to {@link Call}, so limits, permissions and metrics are the same.
 * Runs on the event loop.
 */
final class UnaryFastPath {
    /**
     * Some clients and proxies send the headers and the request separately. The calls that are held back meanwhile are
     * bounded in number, but do not count as open calls yet.
     */
    private static final long HOLD_MILLIS = 50;

    private final GrpcConnection connection;
    private final Calls calls;
    private final BacklogShedder backlog;
    private final FrameRouter router;

    /** The headers that are held back, by stream id. Bounded by the limit on streams per connection. */
    private final IntObjectMap<Held> held = new IntObjectHashMap<>();

    private boolean handOverScheduled;

    private record Held(Calls.Method method, Http2Headers headers) {}

    UnaryFastPath(GrpcConnection connection, Calls calls, BacklogShedder backlog, FrameRouter router) {
        this.connection = connection;
        this.calls = calls;
        this.backlog = backlog;
        this.router = router;
    }

    void hold(ChannelHandlerContext ctx, int stream, Calls.Method method, Http2Headers headers) {
        held.put(stream, new Held(method, headers));
        if (!handOverScheduled) {
            handOverScheduled = true;
            ctx.executor().execute(() -> afterRead(ctx));
        }
    }

    void forget(int stream) {
        held.remove(stream);
    }

    /** Refuses a call that has waited too long to be read. Its request is discarded. */
    void refuse(int stream, Calls.Method method) {
        Exchange.Head unread = new Exchange.Head(connection.caller(), new Metadata(), 0, false);
        new FastPathExchange(connection, stream, method, unread)
                .open(calls)
                .refuse(ClientId.at(connection.caller().address()));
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

    /** Serves the call whose last frame this is. Returns false, and changes nothing, if gRPC must handle it. */
    boolean serve(int stream, ByteBuf data) {
        Held waiting = held.get(stream);
        if (waiting == null || !isOneMessage(data)) {
            return false;
        }
        Metadata metadata = GrpcHeaders.metadata(waiting.headers);
        CharSequence timeout = waiting.headers.get(GrpcHeaders.TIMEOUT);
        long clientNanos = timeout == null ? GrpcTimeout.NONE : GrpcTimeout.nanos(timeout);
        if (metadata == null || (timeout != null && clientNanos == GrpcTimeout.NONE)) {
            return false;
        }
        Message request = parse(waiting.method, data);
        if (request == null) {
            return false;
        }
        held.remove(stream);
        Exchange.Head head = new Exchange.Head(connection.caller(), metadata, clientNanos, false);
        Call call = new FastPathExchange(connection, stream, waiting.method, head).open(calls);
        call.start();
        call.onRequest(request);
        call.onHalfClose();
        return true;
    }

    private static @Nullable Message parse(Calls.Method method, ByteBuf data) {
        int start = data.readerIndex();
        try {
            return method.descriptor().parseRequest(new Body(data.skipBytes(GrpcConnection.PREFIX_BYTES)));
        } catch (StatusRuntimeException unreadable) {
            return null;
        } finally {
            data.readerIndex(start);
        }
    }

    /** Gives gRPC the headers of this stream, if they are held back. */
    void handOver(ChannelHandlerContext ctx, int id) throws Http2Exception {
        Held waiting = held.remove(id);
        Http2Stream stream = waiting == null ? null : connection.stream(id);
        if (waiting != null && stream != null && !stream.isResetSent()) {
            router.toGrpc(ctx, id, waiting.headers, false);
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
        for (int stream : backlog.exists() ? List.<Integer>of() : streams) {
            try {
                handOver(ctx, stream);
            } catch (Http2Exception e) {
                connection.handler().onError(ctx, false, e);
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
