package io.lockstep.node.rpc.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.caller.Caller;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Direct access to one HTTP/2 connection, for what gRPC's API can't do: sending a message in pieces, ending a call whose
 * response is being sent, and answering calls on the fast path. Runs on the connection's event loop.
 */
final class GrpcConnection {
    /** The size of the prefix of a gRPC message, which holds a compression flag and the length. */
    static final int PREFIX_BYTES = 5;

    private static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("lockstep-connection");

    private static final WriteBufferWaterMark WHILE_LARGE = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final Channel channel;
    private final GrpcHttp2ConnectionHandler handler;
    private final Caller caller;
    private final Http2Connection.PropertyKey owners;
    private final WriteCoalescingHandler writes;
    private int largeResponses;
    private int startingStream;
    private int cancelledStream;
    private boolean flushScheduled;

    /** Written by the event loop, read by the ticking thread. */
    private final AtomicLong requestFrames = new AtomicLong();

    /** Takes the data of one stream, in place of gRPC or before it. */
    interface StreamOwner {
        /** Returns how many of the bytes flow control may give back to the client now. By default, they are discarded. */
        default int onData(ByteBuf data, boolean isLast) {
            return data.readableBytes();
        }

        void onClosed();
    }

    GrpcConnection(Channel channel, GrpcHttp2ConnectionHandler handler, Caller caller, WriteCoalescingHandler writes) {
        this.channel = channel;
        this.handler = handler;
        this.caller = caller;
        this.writes = writes;
        this.owners = handler.connection().newKey();
    }

    /** Lets the calls that gRPC starts find this connection. */
    Attributes attributes() {
        return Attributes.newBuilder()
                .set(KEY, this)
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
                .build();
    }

    /** Returns the call's connection; null if the call comes from this process. */
    static @Nullable GrpcConnection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(KEY);
    }

    Channel channel() {
        return channel;
    }

    Caller caller() {
        return caller;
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

    /** Returns null if the stream is closed. */
    @Nullable
    Http2Stream stream(int id) {
        return handler.connection().stream(id);
    }

    void setOwner(int id, StreamOwner owner) {
        Objects.requireNonNull(stream(id)).setProperty(owners, owner);
    }

    /** Returns null if gRPC alone has the stream. */
    @Nullable
    StreamOwner owner(@Nullable Http2Stream stream) {
        return stream == null ? null : stream.getProperty(owners);
    }

    /** Returns a number that grows while large writes reach the socket. Any thread may call. */
    long sentProgress() {
        return writes.largeBytes() - channel.bytesBeforeWritable();
    }

    void onRequestFrame() {
        requestFrames.lazySet(requestFrames.get() + 1);
    }

    /** Returns a number that grows while parts of any request arrive, since one may wait behind the others. Any thread may call. */
    long receivedProgress() {
        return requestFrames.get();
    }

    void ping(long payload) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null) {
            handler.encoder().writePing(context, false, payload, channel.newPromise());
            flushSoon();
        }
    }

    EventLoop loop() {
        return channel.eventLoop();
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
    ChannelFuture write(int stream, ByteBuf piece, boolean isLast) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context == null) {
            piece.release();
            return channel.newFailedFuture(new IllegalStateException("the connection is closed"));
        }
        return handler.encoder().writeData(context, stream, piece, 0, isLast, channel.newPromise());
    }

    /**
     * Writes a whole response with the next flush. Until it is sent, one system call may take more than netty's usual 64 KiB.
     * That needs no more memory, since the response has its buffer already.
     */
    void writeLarge(int stream, ByteBuf response) {
        largeResponses++;
        channel.config().setWriteBufferWaterMark(WHILE_LARGE);
        write(stream, response, false).addListener(sent -> {
            if (--largeResponses == 0) {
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

    /** Writes a whole response of at most {@link SmallResponseWriter#MAX_BYTES} with the next flush. */
    void writeSmall(Http2Stream stream, byte[] message, Http2Headers trailers) {
        handler.encoder()
                .flowController()
                .addFlowControlled(stream, new SmallResponseWriter(this, stream, message, trailers));
    }

    void flush() {
        flushScheduled = false;
        channel.flush();
    }

    /** Flushes after the event loop's current work, so that the responses from that work share a packet. */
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

    /** REFUSED_STREAM is the only code that all gRPC libraries report as Unavailable, even within a message. */
    void abort(int stream, Exchange.Abort how) {
        switch (how) {
            case REPEAT -> cancel(stream, Http2Error.REFUSED_STREAM);
            case REOPEN -> abort(stream, ErrorMapping.of(KvError.CLIENT_TAKES_NOTHING));
            case OUTCOME_UNKNOWN -> abort(stream, ErrorMapping.of(KvError.ANSWER_UNREAD));
        }
    }

    /**
     * A reset can't take back the frames that wait for a full socket, and each of them keeps its whole response in memory. This
     * bypasses the other handlers, which would wait for the client.
     */
    void closeIfBlocked() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null
                && unsent != null
                && unsent.totalPendingWriteBytes() > WriteCoalescingHandler.MAX_COPIED_BYTES) {
            first.close();
        }
    }

    /**
     * Must be called when gRPC reports that a call was cancelled. If the cause is on this side, gRPC resets the stream with
     * CANCEL next, after which etcd's Go client repeats a write, and ends a watch for good. Only the first reset is sent, so this
     * one replaces it. Unless the connection is closing, gRPC ends other calls only for a reason that it tells the client.
     */
    void replaceCancel(int stream, boolean mayHaveWritten) {
        if (stream != cancelledStream
                && channel.isActive()
                && (mayHaveWritten || handler.connection().goAwaySent())) {
            reset(stream, mayHaveWritten ? Http2Error.INTERNAL_ERROR : Http2Error.REFUSED_STREAM);
            channel.flush();
        }
    }

    /** Ends a running stream with this status at once, and drops what it has not sent. */
    void abort(int id, Status status) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        Http2Stream stream = stream(id);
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
        if (context == null || stream(stream) == null) {
            return;
        }
        try {
            handler.decoder().frameListener().onRstStreamRead(context, stream, Http2Error.CANCEL.code());
        } catch (Http2Exception e) {
            handler.onError(context, false, e);
        }
        reset(stream, reason);
        channel.flush();
    }

    /** Resets a stream with the next flush. */
    void reset(int stream, Http2Error reason) {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null && stream(stream) != null) {
            handler.resetStream(context, stream, reason.code(), channel.newPromise());
        }
    }
}
