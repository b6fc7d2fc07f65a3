package io.lockstep.node.rpc.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.node.rpc.RpcDefinition;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A call on a connection of its own, in gRPC or JSON. It has no timer and repeats nothing, so each outcome is the node's.
 * A reset becomes the status that gRPC's libraries report. A JSON response that is cut off becomes DATA_LOSS.
 */
final class ContractWireCall extends ContractCall {
    private static final int GRPC_PREFIX_BYTES = 5;
    private static final int WEB_SOCKET_FRAME_BYTES = 32 << 10;

    private final ContractEntrance entrance;
    private final MethodDescriptor<?, ?> method;
    private final HttpRequest request;
    private final CompletableFuture<Void> upgraded = new CompletableFuture<>();
    private final CompletableFuture<HttpResponse> head = new CompletableFuture<>();
    private Channel connection;

    /** The connection itself, or its HTTP/2 stream. */
    private Channel channel;

    /** Event loop only. */
    private boolean isHeadSent;

    ContractWireCall(ContractEntrance entrance, RpcDefinition rpc) {
        this.entrance = entrance;
        this.method = rpc.method();
        String path = entrance.isJson() ? "/v3/" + rpc.json().paths().getFirst() : "/" + rpc.name();
        request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, path);
        headers().set("host", "localhost");
        if (!entrance.isJson()) {
            headers().set("content-type", "application/grpc").set("te", "trailers");
        }
    }

    /** The request's headers, which leave with its first part. A WebSocket sends them when it connects. */
    HttpHeaders headers() {
        return request.headers();
    }

    ContractWireCall connect(EventLoopGroup loop, SocketAddress address) throws Exception {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_RCVBUF, 64 << 10)
                // A write that fails after a refusal must not discard the unread response.
                .option(ChannelOption.AUTO_CLOSE, false)
                .option(ChannelOption.AUTO_READ, entrance != ContractEntrance.JSON_HTTP1)
                .handler(new ChannelInboundHandlerAdapter());
        connection = bootstrap.register().sync().channel();
        channel = connection;
        if (entrance.isHttp2()) {
            connection
                    .pipeline()
                    .addLast(
                            Http2FrameCodecBuilder.forClient()
                                    .gracefulShutdownTimeoutMillis(0)
                                    .build(),
                            new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
            connection.connect(address).sync();
            channel = new Http2StreamChannelBootstrap(connection)
                    .option(ChannelOption.AUTO_READ, false)
                    .open()
                    .get();
            channel.pipeline().addLast(new Http2StreamFrameToHttpObjectCodec(false), new Reader());
        } else if (entrance == ContractEntrance.JSON_HTTP1) {
            connection.pipeline().addLast(new HttpClientCodec(), new Reader());
            connection.connect(address).sync();
        } else {
            connection
                    .pipeline()
                    .addLast(new HttpClientCodec(), new HttpObjectAggregator(1 << 10), webSocket(), new Reader());
            connection.connect(address).sync();
            upgraded.get(1, TimeUnit.MINUTES);
        }
        return this;
    }

    private WebSocketClientProtocolHandler webSocket() {
        return new WebSocketClientProtocolHandler(WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri("ws://localhost" + request.uri())
                .customHeaders(headers())
                .generateOriginHeader(false)
                .handleCloseFrames(false)
                .sendCloseFrame(null)
                .maxFramePayloadLength(1 << 20)
                .handshakeTimeoutMillis(TimeUnit.MINUTES.toMillis(1))
                .build());
    }

    HttpResponse awaitHead() throws Exception {
        startReading();
        return head.get(1, TimeUnit.MINUTES);
    }

    @Override
    void send(List<? extends Message> requests, boolean last) {
        ByteBuf body =
                Unpooled.wrappedBuffer(requests.stream().map(this::encode).toArray(byte[][]::new));
        // One task writes everything, so that the head and a small request arrive in the same read.
        channel.eventLoop().execute(() -> {
            if (entrance == ContractEntrance.WEB_SOCKET) {
                writeFrames(body);
            } else {
                writeBody(body, last);
            }
            channel.flush();
        });
    }

    private byte[] encode(Message message) {
        try {
            return entrance.isJson()
                    ? JsonFormat.printer()
                            .preservingProtoFieldNames()
                            .print(message)
                            .getBytes(UTF_8)
                    : RawHttp2.framed(message);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeBody(ByteBuf body, boolean last) {
        if (!isHeadSent) {
            isHeadSent = true;
            if (last) {
                HttpUtil.setContentLength(request, body.readableBytes());
            } else if (!HttpUtil.isContentLengthSet(request)) {
                HttpUtil.setTransferEncodingChunked(request, true);
            }
            channel.write(request);
        }
        channel.write(last ? new DefaultLastHttpContent(body) : new DefaultHttpContent(body));
    }

    private void writeFrames(ByteBuf body) {
        while (body.isReadable()) {
            boolean first = body.readerIndex() == 0;
            ByteBuf part = body.readRetainedSlice(Math.min(WEB_SOCKET_FRAME_BYTES, body.readableBytes()));
            boolean last = !body.isReadable();
            channel.write(
                    first ? new TextWebSocketFrame(last, 0, part) : new ContinuationWebSocketFrame(last, 0, part));
        }
        body.release();
    }

    @Override
    void startReading() {
        channel.eventLoop().execute(() -> channel.config().setAutoRead(true));
    }

    @Override
    void cancel() {
        channel.close();
    }

    @Override
    public void close() {
        connection.close().awaitUninterruptibly();
    }

    /** Turns what arrives into responses and a status. Runs on the event loop. */
    private final class Reader extends SimpleChannelInboundHandler<Object> {
        private final ByteBuf unparsed = Unpooled.buffer();
        private Status ifCutOff = entrance.isJson() ? Status.DATA_LOSS : Status.UNAVAILABLE;

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object part) throws InvalidProtocolBufferException {
            if (part instanceof HttpResponse response) {
                head.complete(response);
                onGrpcStatus(response.headers());
            }
            if (part instanceof HttpContent content && content.decoderResult().isSuccess()) {
                unparsed.writeBytes(content.content());
                if (entrance.isJson()) {
                    onJsonBody(content instanceof LastHttpContent);
                } else {
                    onGrpcBody(content);
                }
            } else if (part instanceof CloseWebSocketFrame) {
                onEnd(Status.OK);
            } else if (part instanceof WebSocketFrame frame) {
                unparsed.writeBytes(frame.content());
                if (frame.isFinalFragment()) {
                    onJson(unparsed.readableBytes());
                }
            }
        }

        private void onGrpcBody(HttpContent content) throws InvalidProtocolBufferException {
            while (unparsed.readableBytes() >= GRPC_PREFIX_BYTES
                    && unparsed.readableBytes() - GRPC_PREFIX_BYTES >= unparsed.getInt(unparsed.readerIndex() + 1)) {
                byte[] message = new byte[unparsed.skipBytes(1).readInt()];
                unparsed.readBytes(message);
                onResponse(newResponse().mergeFrom(message).build());
            }
            if (content instanceof LastHttpContent last) {
                onGrpcStatus(last.trailingHeaders());
            }
        }

        private void onGrpcStatus(HttpHeaders fields) {
            if (fields.contains("grpc-status")) {
                onEnd(Status.fromCodeValue(fields.getInt("grpc-status")).withDescription(fields.get("grpc-message")));
            }
        }

        private void onJsonBody(boolean last) throws InvalidProtocolBufferException {
            if (!head.join().headers().contains("content-type", "application/json", true)) {
                unparsed.clear();
            }
            while (!isUnary() && unparsed.bytesBefore((byte) '\n') >= 0) {
                onJson(unparsed.bytesBefore((byte) '\n') + 1);
            }
            if (last) {
                if (unparsed.isReadable()) {
                    onJson(unparsed.readableBytes());
                }
                int http = head.join().status().code();
                onEnd(http == 200 ? Status.OK : Status.UNKNOWN.withDescription("HTTP status " + http));
            }
        }

        private void onJson(int bytes) throws InvalidProtocolBufferException {
            JsonObject json =
                    JsonParser.parseString(unparsed.readString(bytes, UTF_8)).getAsJsonObject();
            unparsed.discardSomeReadBytes();
            if (json.has("error")) {
                JsonObject error = isUnary() ? json : json.getAsJsonObject("error");
                onEnd(Status.fromCodeValue(error.get("code").getAsInt())
                        .withDescription(error.get("message").getAsString()));
            } else {
                Message.Builder response = newResponse();
                JsonFormat.parser().merge((isUnary() ? json : json.get("result")).toString(), response);
                onResponse(response.build());
            }
        }

        private boolean isUnary() {
            return method.getType() == MethodDescriptor.MethodType.UNARY;
        }

        private Message.Builder newResponse() {
            var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getResponseMarshaller();
            return ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                ctx.channel().config().setAutoRead(false);
                upgraded.complete(null);
            } else if (event instanceof Http2ResetFrame reset) {
                // The reset overtakes the frames that wait to be read, so it counts only once the stream is closed.
                ifCutOff = statusOf(Http2Error.valueOf(reset.errorCode()));
            }
        }

        private Status statusOf(Http2Error reset) {
            Status status = switch (reset) {
                case REFUSED_STREAM -> Status.UNAVAILABLE;
                case CANCEL -> entrance.isJson() ? Status.DATA_LOSS : Status.CANCELLED;
                default -> entrance.isJson() ? Status.DATA_LOSS : Status.INTERNAL;
            };
            return status.withDescription("reset with " + reset);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ifCutOff = ifCutOff.withCause(cause);
            ctx.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            onEnd(ifCutOff);
        }
    }
}
