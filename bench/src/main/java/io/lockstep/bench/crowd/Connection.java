package io.lockstep.bench.crowd;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One client's gRPC connection, directly on Netty's HTTP/2. A channel of grpc-java would not do: it can't stop reading
 * from its socket, and it buffers whole responses, which for a herd of lists take more memory than this process has.
 */
final class Connection {
    static final Duration DEADLINE = Duration.ofSeconds(30);

    /** The flow-control window with which grpc-java starts. */
    private static final int WINDOW_BYTES = 1 << 20;

    private static final Status CLOSED = Status.UNAVAILABLE.withDescription("the connection was closed");

    private final Channel channel;
    private final String endpoint;
    private final Http2ConnectionHandler http;
    private final ChannelHandlerContext context;
    private final CompletableFuture<Connection> ready = new CompletableFuture<>();
    private final Map<Integer, Call> calls = new HashMap<>();
    private String token = "";

    /** @param channel a registered channel that is not connected yet */
    Connection(Channel channel, String endpoint) {
        this.channel = channel;
        this.endpoint = endpoint;
        this.http = new Http2ConnectionHandlerBuilder()
                .server(false)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
                .gracefulShutdownTimeoutMillis(0)
                .frameListener(new FrameListener())
                .build();
        this.context = channel.pipeline().addLast(http, new FailureListener()).context(http);
    }

    /** Connects. The result completes when the server has sent its settings. */
    CompletableFuture<Connection> connect() {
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
    Connection withToken(String token) {
        this.token = token;
        return this;
    }

    <Q extends Message, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, DEADLINE);
    }

    <Q extends Message, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration deadline) {
        List<byte[]> responses = new ArrayList<>(1);
        return unary(method, request, deadline, new MessageDeframer(responses::add))
                .thenApply(ended -> parse(method, responses.get(0)));
    }

    /** Discards the response as it arrives, and returns its length in bytes. */
    CompletableFuture<Long> list(RangeRequest request) {
        long[] bytes = {0};
        return unary(KVGrpc.getRangeMethod(), request, DEADLINE, data -> bytes[0] += data.readableBytes())
                .thenApply(ended -> bytes[0]);
    }

    private CompletableFuture<?> unary(
            MethodDescriptor<?, ?> method, Message request, Duration deadline, Consumer<ByteBuf> reader) {
        Call call = new Call(reader);
        call.start(headers(method).set("grpc-timeout", deadline.toMillis() + "m"));
        call.write(request, true);
        onTimeout(
                call.ended,
                deadline,
                () -> call.end(Status.DEADLINE_EXCEEDED.withDescription("no response before the deadline")));
        return call.ended;
    }

    /** Opens a stream without a deadline. An exception of {@code responses} ends it. */
    <Q extends Message, A> Call stream(MethodDescriptor<Q, A> method, Q first, Consumer<A> responses) {
        Call call = new Call(new MessageDeframer(bytes -> responses.accept(parse(method, bytes))));
        call.start(headers(method));
        call.send(first);
        return call;
    }

    private static <A> A parse(MethodDescriptor<?, A> method, byte[] response) {
        return method.parseResponse(new ByteArrayInputStream(response));
    }

    private Http2Headers headers(MethodDescriptor<?, ?> method) {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method("POST")
                .scheme(channel.pipeline().get(SslHandler.class) == null ? "http" : "https")
                .authority(endpoint)
                .path("/" + method.getFullMethodName())
                .set("content-type", "application/grpc")
                .set("te", "trailers");
        return token.isEmpty() ? headers : headers.set("token", token);
    }

    private void onTimeout(CompletableFuture<?> result, Duration timeout, Runnable action) {
        Future<?> timer = channel.eventLoop().schedule(action, timeout.toMillis(), TimeUnit.MILLISECONDS);
        result.whenComplete((value, failure) -> timer.cancel(false));
    }

    /** Stops reading from the socket, as a paused process does. */
    void stopReading() {
        channel.config().setAutoRead(false);
        // Without auto-read, the HTTP/2 handler asks for more bytes by itself.
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext unused) {}
        });
    }

    boolean isOpen() {
        return channel.isActive();
    }

    void close() {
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
    final class Call {
        /** Fails unless the server ends the call with OK. */
        final CompletableFuture<Status> ended = new CompletableFuture<>();

        private final int id = http.connection().local().incrementAndGetNextStreamId();
        private final Consumer<ByteBuf> reader;

        private Call(Consumer<ByteBuf> reader) {
            this.reader = reader;
        }

        private void start(Http2Headers headers) {
            calls.put(id, this);
            if (!isOpen()) {
                end(CLOSED);
                return;
            }
            http.encoder()
                    .writeHeaders(context, id, headers, 0, false, context.newPromise())
                    .addListener(written -> {
                        if (!written.isSuccess()) {
                            end(Status.UNAVAILABLE.withDescription("the call could not be sent"));
                        }
                    });
        }

        void send(Message request) {
            write(request, false);
        }

        private void write(Message request, boolean last) {
            if (!ended.isDone()) {
                http.encoder().writeData(context, id, MessageDeframer.frame(request), 0, last, context.newPromise());
                channel.flush();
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
            calls.remove(id);
            // By then Netty has removed a stream that both sides have ended.
            channel.eventLoop().execute(this::resetIfOpen);
            if (status.isOk()) {
                ended.complete(status);
            } else {
                ended.completeExceptionally(status.asRuntimeException());
            }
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
                        .incrementWindowSize(http.connection().connectionStream(), WINDOW_BYTES);
                ready.complete(Connection.this);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean last) {
            int consumed = data.readableBytes() + padding;
            ifOpen(id, call -> call.read(data));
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
                Status status = Status.fromCodeValue(headers.getInt("grpc-status", Status.Code.UNKNOWN.value()));
                String text =
                        headers.get("grpc-message", status.getCode().name()).toString();
                ifOpen(id, call -> call.end(status.withDescription(text)));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext unused, int id, long code) {
            ifOpen(
                    id,
                    call -> call.end(Status.CANCELLED.withDescription(
                            "the member reset the call: " + Http2Error.valueOf(code))));
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext unused, int lastId, long code, ByteBuf debug) {
            close(Status.UNAVAILABLE.withDescription("the member sent GOAWAY: " + Http2Error.valueOf(code)));
        }

        private void ifOpen(int id, Consumer<Call> action) {
            Call call = calls.get(id);
            if (call != null) {
                action.accept(call);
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
