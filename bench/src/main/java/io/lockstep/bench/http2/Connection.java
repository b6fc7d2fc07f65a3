package io.lockstep.bench.http2;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One client's gRPC connection, directly on Netty's HTTP/2. A channel of grpc-java would not do: it can't stop reading
 * from its socket, and it buffers whole responses, which for a herd of lists take more memory than this process has.
 * It also takes more CPU time for each call.
 */
public final class Connection {
    public static final Duration DEADLINE = Duration.ofSeconds(30);

    /** What a connection is tuned for. */
    public enum Tuning {
        /** Has the flow-control window with which grpc-java starts. */
        TYPICAL_CLIENT(1 << 20),
        /** Has a window so large that no server waits for it, and queues calls beyond the server's limit of streams. */
        THROUGHPUT(1 << 30);

        private final int windowBytes;

        Tuning(int windowBytes) {
            this.windowBytes = windowBytes;
        }
    }

    /** A streaming call. {@code ended} fails unless the server ends the call with OK. */
    public record Stream(Consumer<Message> requests, CompletableFuture<Status> ended) {}

    private static final AsciiString GRPC_STATUS = AsciiString.of("grpc-status");
    private static final Status CLOSED = Status.UNAVAILABLE.withDescription("the connection was closed");

    private final Channel channel;
    private final String endpoint;
    private final Tuning tuning;
    private final HeaderCache headerCache;
    private final Http2ConnectionHandler http;
    private final ChannelHandlerContext context;
    private final CompletableFuture<Connection> ready = new CompletableFuture<>();
    private final IntObjectMap<Call> calls = new IntObjectHashMap<>();
    private final Runnable flushTask = this::flush;
    private String token = "";
    private boolean flushScheduled;

    /** @param channel a registered channel that is not connected yet */
    public Connection(Channel channel, String endpoint, Tuning tuning) {
        this.channel = channel;
        this.endpoint = endpoint;
        this.tuning = tuning;
        this.headerCache =
                new HeaderCache(channel.pipeline().get(SslHandler.class) == null ? "http" : "https", endpoint);
        this.http = new Http2ConnectionHandlerBuilder()
                .server(false)
                .validateHeaders(tuning == Tuning.TYPICAL_CLIENT)
                .encoderEnforceMaxConcurrentStreams(tuning == Tuning.THROUGHPUT)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(tuning.windowBytes))
                .gracefulShutdownTimeoutMillis(0)
                .frameListener(new FrameListener())
                .build();
        if (tuning == Tuning.THROUGHPUT) {
            // By default Netty copies each read behind the incomplete frame of the previous one.
            http.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
            http.setDiscardAfterReads(1);
        }
        this.context = channel.pipeline().addLast(http, new FailureListener()).context(http);
    }

    /** Connects. The result completes when the server has sent its settings. */
    public CompletableFuture<Connection> connect() {
        URI address = URI.create("//" + endpoint);
        channel.connect(new InetSocketAddress(address.getHost(), address.getPort()))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        close(Status.UNAVAILABLE.withDescription("the member accepts no connection"));
                    }
                });
        onTimeout(ready, DEADLINE, () -> close(Status.UNAVAILABLE.withDescription("the handshake timed out")));
        return ready;
    }

    /** Sends this token with all later calls; an empty one is left out. */
    public Connection withToken(String token) {
        this.token = token;
        return this;
    }

    public <Q extends Message, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, DEADLINE);
    }

    public <Q extends Message, A> CompletableFuture<A> call(
            MethodDescriptor<Q, A> method, Q request, Duration deadline) {
        List<A> responses = new ArrayList<>(1);
        return unary(method, request, deadline, parser(method, responses::add)).thenApply(ended -> responses.get(0));
    }

    /** Discards the response as it arrives, and returns its length in bytes. */
    public CompletableFuture<Long> list(RangeRequest request) {
        long[] bytes = {0};
        return unary(KVGrpc.getRangeMethod(), request, DEADLINE, data -> bytes[0] += data.readableBytes())
                .thenApply(ended -> bytes[0]);
    }

    private CompletableFuture<?> unary(
            MethodDescriptor<?, ?> method, Message request, Duration deadline, Consumer<ByteBuf> reader) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        Call call = new Call(reader, status -> complete(ended, status));
        call.start(method, deadline);
        call.write(request, true);
        onTimeout(
                ended,
                deadline,
                () -> call.end(Status.DEADLINE_EXCEEDED.withDescription("no response before the deadline")));
        return ended;
    }

    /**
     * Starts a unary call at the lowest cost: without a deadline, a future, or an exception for its failure.
     *
     * @param reader gets the bytes of the response as they arrive; an exception of it ends the call
     */
    public void send(MethodDescriptor<?, ?> method, Message request, Consumer<ByteBuf> reader, Consumer<Status> onEnd) {
        Call call = new Call(reader, onEnd);
        call.start(method, HeaderCache.NO_DEADLINE);
        call.write(request, true);
    }

    /** Opens a stream without a deadline. An exception of {@code responses} ends it. */
    public <Q extends Message, A> Stream stream(MethodDescriptor<Q, A> method, Q first, Consumer<A> responses) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        Call call = new Call(parser(method, responses), status -> complete(ended, status));
        call.start(method, HeaderCache.NO_DEADLINE);
        call.write(first, false);
        return new Stream(request -> call.write(request, false), ended);
    }

    private static <A> Consumer<ByteBuf> parser(MethodDescriptor<?, A> method, Consumer<A> responses) {
        return new MessageDeframer(bytes -> responses.accept(method.parseResponse(new ByteArrayInputStream(bytes))));
    }

    private static void complete(CompletableFuture<Status> ended, Status status) {
        if (status.isOk()) {
            ended.complete(status);
        } else {
            ended.completeExceptionally(status.asRuntimeException());
        }
    }

    /** The calls that follow one batch of responses leave in one write. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flushTask);
        }
    }

    private void flush() {
        flushScheduled = false;
        channel.flush();
    }

    private void onTimeout(CompletableFuture<?> result, Duration timeout, Runnable action) {
        Future<?> timer = channel.eventLoop().schedule(action, timeout.toMillis(), TimeUnit.MILLISECONDS);
        result.whenComplete((value, failure) -> timer.cancel(false));
    }

    /** Stops reading from the socket, as a paused process does. */
    public void stopReading() {
        channel.config().setAutoRead(false);
        // Without auto-read, the HTTP/2 handler asks for more bytes by itself.
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext unused) {}
        });
    }

    public boolean isOpen() {
        return channel.isActive();
    }

    public void close() {
        close(CLOSED);
    }

    private void close(Status reason) {
        context.close();
        if (!ready.isDone()) {
            ready.completeExceptionally(reason.asRuntimeException());
        }
        List.copyOf(calls.values()).forEach(call -> call.end(reason));
    }

    /** A call in flight. */
    private final class Call {
        private final int id = http.connection().local().incrementAndGetNextStreamId();
        private final Consumer<ByteBuf> reader;
        private final Consumer<Status> onEnd;
        private boolean halfClosed;
        private boolean ended;

        private Call(Consumer<ByteBuf> reader, Consumer<Status> onEnd) {
            this.reader = reader;
            this.onEnd = onEnd;
        }

        private void start(MethodDescriptor<?, ?> method, Duration deadline) {
            calls.put(id, this);
            if (!isOpen()) {
                end(CLOSED);
                return;
            }
            Http2Headers headers = headerCache.get(method, deadline, token);
            ChannelFuture written = http.encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
            // Netty refuses a stream at once. A write that fails later closes the connection, which ends all calls.
            if (written.cause() != null) {
                end(Status.UNAVAILABLE.withDescription("the call could not be sent"));
            }
        }

        private void write(Message request, boolean last) {
            if (!ended) {
                halfClosed = last;
                ByteBuf frame = MessageDeframer.frame(request, context.alloc());
                http.encoder().writeData(context, id, frame, 0, last, context.newPromise());
                scheduleFlush();
            }
        }

        private void read(ByteBuf data) {
            try {
                reader.accept(data);
            } catch (RuntimeException e) {
                end(Status.fromThrowable(e));
            }
        }

        private void end(Status status) {
            if (ended) {
                return;
            }
            ended = true;
            calls.remove(id);
            if (isOpen() && !(status.isOk() && halfClosed)) {
                // By then Netty has removed a stream that both sides have ended.
                channel.eventLoop().execute(this::resetIfOpen);
            }
            onEnd.accept(status);
        }

        private void resetIfOpen() {
            if (isOpen() && http.connection().stream(id) != null) {
                http.resetStream(context, id, Http2Error.CANCEL.code(), context.newPromise());
                channel.flush();
            }
        }
    }

    private final class FrameListener extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext unused, Http2Settings settings) throws Http2Exception {
            if (!ready.isDone()) {
                http.decoder()
                        .flowController()
                        .incrementWindowSize(http.connection().connectionStream(), tuning.windowBytes);
                ready.complete(Connection.this);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean last) {
            int consumed = data.readableBytes() + padding;
            Call call = calls.get(id);
            if (call != null) {
                call.read(data);
            }
            return consumed;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext unused,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            if (last) {
                endCall(id, statusOf(headers));
            }
        }

        private static Status statusOf(Http2Headers trailers) {
            Status status = Status.fromCodeValue(trailers.getInt(GRPC_STATUS, Status.Code.UNKNOWN.value()));
            if (status.isOk()) {
                return status;
            }
            return status.withDescription(
                    trailers.get("grpc-message", status.getCode().name()).toString());
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext unused, int id, long code) {
            endCall(id, Status.CANCELLED.withDescription("the member reset the call: " + Http2Error.valueOf(code)));
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext unused, int lastId, long code, ByteBuf debug) {
            close(Status.UNAVAILABLE.withDescription("the member sent GOAWAY: " + Http2Error.valueOf(code)));
        }

        private void endCall(int id, Status status) {
            Call call = calls.get(id);
            if (call != null) {
                call.end(status);
            }
        }
    }

    private final class FailureListener extends ChannelInboundHandlerAdapter {
        @Override
        public void channelInactive(ChannelHandlerContext unused) {
            close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
            close(cause instanceof IOException ? CLOSED : Status.UNAVAILABLE.withDescription(cause.toString()));
        }
    }
}
