package io.lockstep.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.TxnResponse;
import io.lockstep.bench.load.LoadClient.Completion;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One of the {@link LeanConnections}: unary gRPC calls directly on Netty's HTTP/2. The event loop owns its state. */
final class LeanConnection {
    /** So large that no server waits for this client's flow control. */
    private static final int WINDOW_BYTES = 1 << 30;

    /** Each message follows a flag byte and its length. */
    private static final int PREFIX_BYTES = 5;

    private static final long HANDSHAKE_SECONDS = 30;
    private static final AsciiString GRPC_STATUS = AsciiString.of("grpc-status");
    private static final Status CLOSED = Status.UNAVAILABLE.withDescription("the connection was closed");

    private final Http2Headers put;
    private final Http2Headers range;
    private final Http2Headers txn;
    private final Http2ConnectionHandler http;
    private final ChannelHandlerContext context;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final Map<Integer, Call> calls = new HashMap<>();
    private boolean flushScheduled;

    LeanConnection(Bootstrap socket, String endpoint) {
        put = headers(KVGrpc.getPutMethod(), endpoint);
        range = headers(KVGrpc.getRangeMethod(), endpoint);
        txn = headers(KVGrpc.getTxnMethod(), endpoint);
        http = new Http2ConnectionHandlerBuilder()
                .server(false)
                .validateHeaders(false)
                .encoderEnforceMaxConcurrentStreams(true)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
                .frameListener(new FrameListener())
                .build();
        // By default Netty copies each read behind the incomplete frame of the previous one.
        http.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        http.setDiscardAfterReads(1);
        CompletableFuture<ChannelHandlerContext> added = new CompletableFuture<>();
        socket.handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                added.complete(
                        channel.pipeline().addLast(http, new FailureListener()).context(http));
            }
        });
        URI address = URI.create("//" + endpoint);
        if (!socket.connect(address.getHost(), address.getPort())
                        .awaitUninterruptibly()
                        .isSuccess()
                || !ready.completeOnTimeout(false, HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                        .join()) {
            throw new LoadFailedException("the member at " + endpoint + " accepts no connection");
        }
        context = added.join();
    }

    private static Http2Headers headers(MethodDescriptor<?, ?> method, String endpoint) {
        return new DefaultHttp2Headers(false)
                .method(AsciiString.of("POST"))
                .scheme(AsciiString.of("http"))
                .authority(AsciiString.of(endpoint))
                .path(AsciiString.of("/" + method.getFullMethodName()))
                .set(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
                .set(AsciiString.of("te"), AsciiString.of("trailers"));
    }

    /** Any thread may start a call. Only a compare-and-set completes with its response. */
    void start(Operation operation, Completion completion) {
        if (!context.executor().inEventLoop()) {
            context.executor().execute(() -> start(operation, completion));
        } else if (context.channel().isActive()) {
            send(operation, completion);
        } else {
            completion.done(null, CLOSED);
        }
    }

    private void send(Operation operation, Completion completion) {
        int id = http.connection().local().incrementAndGetNextStreamId();
        calls.put(id, new Call(completion, operation instanceof Operation.Cas));
        Http2Headers headers =
                operation instanceof Operation.Put ? put : operation instanceof Operation.Range ? range : txn;
        http.encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
        http.encoder().writeData(context, id, frame(operation.request()), 0, true, context.newPromise());
        if (!flushScheduled) {
            // The calls that follow one batch of responses leave in one write.
            flushScheduled = true;
            context.executor().execute(() -> {
                flushScheduled = false;
                context.channel().flush();
            });
        }
    }

    private ByteBuf frame(Message request) {
        int size = request.getSerializedSize();
        ByteBuf frame =
                context.alloc().directBuffer(PREFIX_BYTES + size).writeByte(0).writeInt(size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(PREFIX_BYTES, size));
            request.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException(e);
        }
        return frame.writerIndex(PREFIX_BYTES + size);
    }

    private void end(int id, Status status) {
        Call call = calls.remove(id);
        if (call != null) {
            call.end(status);
        }
    }

    private void fail(ChannelHandlerContext closing, Status reason) {
        closing.pipeline().firstContext().close();
        endAll(reason);
    }

    private void endAll(Status reason) {
        ready.complete(false);
        List.copyOf(calls.keySet()).forEach(id -> end(id, reason));
    }

    private static final class Call {
        private final Completion completion;
        private final boolean needsResponse;
        private ByteString received = ByteString.EMPTY;

        Call(Completion completion, boolean needsResponse) {
            this.completion = completion;
            this.needsResponse = needsResponse;
        }

        void end(Status status) {
            try {
                boolean kept = status.isOk() && received.size() >= PREFIX_BYTES;
                completion.done(kept ? TxnResponse.parseFrom(received.substring(PREFIX_BYTES)) : null, status);
            } catch (InvalidProtocolBufferException e) {
                completion.done(null, Status.INTERNAL.withCause(e));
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
                ready.complete(true);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean last) {
            Call call = calls.get(id);
            if (call != null && call.needsResponse) {
                call.received = call.received.concat(ByteString.copyFrom(data.nioBuffer()));
            }
            return data.readableBytes() + padding;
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
                Status status = Status.fromCodeValue(headers.getInt(GRPC_STATUS, Status.Code.UNKNOWN.value()));
                end(
                        id,
                        status.isOk()
                                ? status
                                : status.withDescription(
                                        headers.get("grpc-message", "").toString()));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext unused, int id, long code) {
            end(id, Status.CANCELLED.withDescription("the member reset the call: " + Http2Error.valueOf(code)));
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext closing, int lastId, long code, ByteBuf debug) {
            fail(closing, Status.UNAVAILABLE.withDescription("the member sent GOAWAY: " + Http2Error.valueOf(code)));
        }
    }

    private final class FailureListener extends ChannelInboundHandlerAdapter {
        @Override
        public void channelInactive(ChannelHandlerContext unused) {
            endAll(CLOSED);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext closing, Throwable cause) {
            fail(closing, CLOSED.withCause(cause));
        }
    }
}
