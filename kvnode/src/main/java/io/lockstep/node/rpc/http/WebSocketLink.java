package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.util.Map;

/**
 * Serves one stream over a WebSocket, whose messages are the requests and responses. This lets browsers watch, since they
 * can't stream a request body. Runs on the connection's event loop.
 */
final class WebSocketLink extends ConnectionLink {
    /** The largest frame, which bounds what a connection buffers. Longer messages must come in several frames. */
    private static final int MAX_FRAME_BYTES = 64 * 1024;

    /**
     * Browsers can't set headers on a WebSocket. They send their token as a subprotocol after this word, or in a
     * cookie.
     */
    private static final String BEARER = "Bearer";

    private static final WebSocketDecoderConfig FRAMES = WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(MAX_FRAME_BYTES)
            .build();

    /** What the decoder keeps of an incomplete frame. It is a part of the request, as is what the reader holds. */
    private int frameBytes;

    private long readerBytes;
    private boolean readerAwaitsClient;
    private boolean hasFailed;

    private WebSocketLink(Channel channel, RequestRouter router) {
        super(channel, router);
    }

    static boolean isAsked(HttpRequest request) {
        return request.method().equals(HttpMethod.GET)
                && request.headers().containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /** Completes the handshake, replaces the HTTP/1 link of the connection, and starts the call. */
    static void upgrade(Http1Link http, HttpRequest request, HttpEntrance.Route route) {
        WebSocketServerHandshaker handshaker =
                new WebSocketServerHandshakerFactory(request.uri(), BEARER, FRAMES).newHandshaker(request);
        if (handshaker == null) {
            http.respond(new HttpEndpointResponse(
                    HttpResponseStatus.UPGRADE_REQUIRED,
                    Map.of(HttpHeaderNames.SEC_WEBSOCKET_VERSION.toString(), WebSocketVersion.V13.toHttpHeaderValue()),
                    ByteString.EMPTY));
            return;
        }
        if (!request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)) {
            http.refuse(HttpResponseStatus.BAD_REQUEST, "");
            return;
        }
        WebSocketLink link = new WebSocketLink(http.channel, http.router());
        link.channel.pipeline().addLast(new WebSocketPingHandler(), link.handler);
        FullHttpRequest whole = new DefaultFullHttpRequest(
                request.protocolVersion(),
                request.method(),
                request.uri(),
                Unpooled.EMPTY_BUFFER,
                request.headers(),
                EmptyHttpHeaders.INSTANCE);
        handshaker.handshake(link.channel, whole).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        link.channel.pipeline().remove(http.handler).replace(WebSocketFrameDecoder.class, null, link.new Frames());
        link.begin(request);
        link.setIdle(true);
        link.holdRequest(0, false);
        new JsonStreamExchange(link, route, withToken(request.headers())).start();
    }

    private static HttpHeaders withToken(HttpHeaders given) {
        HttpHeaders headers = new DefaultHttpHeaders().add(given);
        String protocol = given.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
        if (protocol.startsWith(BEARER + ",")) {
            headers.set(
                    HttpHeaderNames.AUTHORIZATION,
                    BEARER + " " + protocol.substring(BEARER.length() + 1).trim());
        }
        for (Cookie cookie : ServerCookieDecoder.LAX.decode(given.get(HttpHeaderNames.COOKIE, ""))) {
            if (cookie.name().equals("token")) {
                headers.set(HttpHeaderNames.AUTHORIZATION, BEARER + " " + cookie.value());
            }
        }
        return headers;
    }

    private final class Frames extends WebSocket13FrameDecoder {
        Frames() {
            super(FRAMES);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
            frameBytes = actualReadableBytes();
            holdRequest(readerBytes, readerAwaitsClient);
            super.channelReadComplete(ctx);
        }
    }

    @Override
    void holdRequest(long bytes, boolean awaitsClient) {
        readerBytes = bytes;
        readerAwaitsClient = awaitsClient;
        super.holdRequest(
                bytes + frameBytes,
                awaitsClient
                        || (frameBytes > 0 && !hasFailed && channel.config().isAutoRead()));
    }

    @Override
    void onBodyFailed(boolean isLate) {
        hasFailed = true;
        super.onBodyFailed(isLate);
    }

    @Override
    void onMessage(Object message) {
        frameBytes = 0;
        if (message instanceof CloseWebSocketFrame close) {
            channel.writeAndFlush(close.retain()).addListener(sent -> abort());
        } else if (message instanceof WebSocketFrame frame && !(frame instanceof PongWebSocketFrame)) {
            setIdle(false);
            onBody(frame.content().retain(), false);
        }
    }

    @Override
    protected void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
        holdRequest(readerBytes, readerAwaitsClient);
    }

    @Override
    protected void writeHead(HttpResponse head) {
        // The handshake has sent the head of the response.
    }

    /** Each line is one message. */
    @Override
    protected ChannelFuture writeLine(ByteBuf piece, int offset, int lineBytes) {
        boolean endsLine = offset + piece.readableBytes() == lineBytes;
        return channel.writeAndFlush(
                offset == 0
                        ? new TextWebSocketFrame(endsLine, 0, piece)
                        : new ContinuationWebSocketFrame(endsLine, 0, piece));
    }

    /** A stream has only lines, so this is its empty end. */
    @Override
    protected ChannelFuture writeBody(ByteBuf part, boolean isLast) {
        return channel.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
    }

    @Override
    protected void onResponseSent() {
        abort();
    }
}
