package io.lockstep.node.rpc.port;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Direct access to the HTTP/2 connection, for what gRPC's API can't do: sending a message in pieces, resetting a call
 * whose answer is being sent, and answering calls on the {@link UnaryFastPath}. Runs on the connection's event loop.
 */
final class GrpcConnection {
    /** The size of the prefix of a gRPC message, which holds a compression flag and the length. */
    static final int PREFIX_BYTES = 5;

    private static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("lockstep-connection");

    private static final WriteBufferWaterMark WHILE_LARGE = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final Channel channel;
    private final GrpcHttp2ConnectionHandler handler;
    private final Http2Connection.PropertyKey unreadRequests;

    private int largeAnswers;
    private int startingStream;
    private int cancelledStream;
    private boolean flushScheduled;

    /** Written by the event loop, read by the ticking thread. */
    private volatile long receivedNanos = System.nanoTime();

    GrpcConnection(Channel channel, GrpcHttp2ConnectionHandler handler) {
        this.channel = channel;
        this.handler = handler;
        this.unreadRequests = handler.connection().newKey();
    }

    /** Lets the calls that gRPC starts find this connection. */
    void attachTo(Attributes.Builder attributes) {
        attributes.set(KEY, this);
    }

    /** Returns the call's connection; null if the call comes from this process. */
    static @Nullable GrpcConnection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(KEY);
    }

    @Nullable
    SocketAddress client() {
        return channel.remoteAddress();
    }

    Http2ConnectionHandler handler() {
        return handler;
    }

    /**
     * Records the id of the stream whose headers are passed to gRPC next. gRPC then runs the call's handler at once,
     * which reads the id.
     */
    void starting(int stream) {
        startingStream = stream;
    }

    /** The HTTP/2 stream of the call that gRPC is starting right now. */
    int startingStream() {
        return startingStream;
    }

    /** Limits the unread requests of the stream that gRPC is starting right now. */
    UnreadRequestLimiter limitUnreadRequests(Budget budget, RpcCall call) {
        Http2Stream stream = handler.connection().stream(startingStream);
        UnreadRequestLimiter limiter = new UnreadRequestLimiter(this, stream, budget, call);
        stream.setProperty(unreadRequests, limiter);
        return limiter;
    }

    /** Returns null for a call on the fast path, and for a stream that is gone. */
    @Nullable
    UnreadRequestLimiter unreadRequests(@Nullable Http2Stream stream) {
        return stream == null ? null : stream.getProperty(unreadRequests);
    }

    /** Returns a number that grows while large writes reach the socket. Any thread may call. */
    long progress() {
        WriteCoalescingHandler writes = channel.pipeline().get(WriteCoalescingHandler.class);
        return writes == null ? 0 : writes.largeBytes() - channel.bytesBeforeWritable();
    }

    void onRequestFrame() {
        receivedNanos = System.nanoTime();
    }

    /** Returns when a part of any request last arrived. Any thread may call. */
    long receivedNanos() {
        return receivedNanos;
    }

    void ping(long payload) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null) {
            handler.encoder().writePing(context, false, payload, channel.newPromise());
            flushSoon();
        }
    }

    Executor loop() {
        return channel.eventLoop();
    }

    boolean isHere() {
        return channel.eventLoop().inEventLoop();
    }

    /** Returns how many bytes flow control allows the stream now; 0 if the socket is full. */
    int writableBytes(Http2Stream stream) {
        Http2RemoteFlowController flow = handler.encoder().flowController();
        return channel.isWritable()
                ? Math.min(
                        flow.windowSize(stream),
                        flow.windowSize(handler.connection().connectionStream()))
                : 0;
    }

    ByteBuf buffer(int bytes) {
        return channel.alloc().directBuffer(bytes, bytes);
    }

    /**
     * Writes data with the next flush. The future completes once flow control has allowed it and it has reached the
     * socket.
     */
    ChannelFuture write(int stream, ByteBuf piece) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context == null) {
            piece.release();
            return channel.newFailedFuture(new IllegalStateException("the connection is closed"));
        }
        return handler.encoder().writeData(context, stream, piece, 0, false, channel.newPromise());
    }

    /**
     * Writes a whole answer with the next flush. Until it is sent, one system call may take more than netty's usual 64 KiB.
     * That needs no more memory, since the answer has its buffer already.
     */
    void writeLarge(int stream, ByteBuf answer) {
        largeAnswers++;
        channel.config().setWriteBufferWaterMark(WHILE_LARGE);
        write(stream, answer).addListener(sent -> {
            if (--largeAnswers == 0) {
                channel.config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
            }
        });
    }

    /** Writes headers with the next flush. If that fails, netty resets the stream or closes the connection. */
    void write(int stream, Http2Headers headers, boolean last) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null) {
            handler.encoder().writeHeaders(context, stream, headers, 0, last, channel.newPromise());
        }
    }

    /** Writes a whole answer of at most {@link SmallResponseWriter#MAX_BYTES} with the next flush. */
    void writeSmall(Http2Stream stream, byte[] message, Http2Headers trailers) {
        handler.encoder()
                .flowController()
                .addFlowControlled(stream, new SmallResponseWriter(this, stream, message, trailers));
    }

    void flush() {
        flushScheduled = false;
        channel.flush();
    }

    /** Flushes after the event loop's current work, so that the answers from that work share a packet. */
    void flushSoon() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop().execute(this::flush);
        }
    }

    /** Records that gRPC is about to be notified of a reset of this stream, which therefore needs no other. */
    void cancelling(int stream) {
        cancelledStream = stream;
    }

    /** Drops a call whose client does not read its answer. */
    void dropUnread(int stream, CallEffect effect) {
        switch (effect) {
            case REPEATABLE -> cancel(stream, effect.resetCode());
            case MAY_WRITE -> abort(stream, ErrorMapping.of(KvError.ANSWER_UNREAD));
        }
    }

    /**
     * Must be called when gRPC reports that a call was cancelled. If the cause is on this side, gRPC resets the stream
     * with CANCEL next. Only the first reset is sent, so this one replaces it.
     */
    void replaceCancel(int stream, CallEffect effect) {
        if (stream != cancelledStream && channel.isActive()) {
            reset(stream, effect.resetCode());
        }
    }

    /** Whether this node has begun to close the connection, because it stops or the client does not answer pings. */
    boolean isClosing() {
        return handler.connection().goAwaySent();
    }

    /** Resets a stream of which nothing was processed. gRPC's clients may repeat all of it without asking their caller. */
    void refuse(int stream) {
        cancel(stream, Http2Error.REFUSED_STREAM);
    }

    /** Ends a running stream with this status at once, and drops what it has not sent. */
    void abort(int id, Status status) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        Http2Stream stream = handler.connection().stream(id);
        if (context == null || stream == null || stream.isResetSent()) {
            return;
        }
        if (stream.state().localSideOpen() && !stream.isTrailersSent()) {
            Http2Headers trailers = stream.isHeadersSent()
                    ? GrpcHeaders.trailers(status, Map.of())
                    : GrpcHeaders.trailersOnly(status, Map.of());
            // The encoder would queue them behind the data that the client does not accept.
            handler.encoder().frameWriter().writeHeaders(context, id, trailers, 0, true, channel.newPromise());
        }
        cancel(id, Http2Error.NO_ERROR);
    }

    /** Resets a stream, and notifies gRPC, which would otherwise never release the buffers of its unread requests. */
    private void cancel(int stream, Http2Error reason) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context == null || handler.connection().stream(stream) == null) {
            return;
        }
        try {
            handler.decoder().frameListener().onRstStreamRead(context, stream, Http2Error.CANCEL.code());
        } catch (Http2Exception e) {
            handler.onError(context, false, e);
        }
        reset(stream, reason);
    }

    private void reset(int stream, Http2Error reason) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null && handler.connection().stream(stream) != null) {
            handler.resetStream(context, stream, reason.code(), channel.newPromise());
            channel.flush();
        }
    }
}
