package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.http.page.RequestTarget;
import io.lockstep.node.rpc.http.page.StreamingJsonGateway;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the streaming calls of an HTTP/1 connection before their body is aggregated, because they are answered
 * while it still arrives. Other requests continue to {@link HttpRequestHandler}. Runs on the connection's event loop.
 */
final class StreamingCallInterceptor extends ChannelInboundHandlerAdapter {
    private final Map<String, StreamingJsonGateway<?, ?>> byPath;
    private final HttpTimeoutHandler timeouts;
    private final RequestDecoder requests;
    private final HttpRequestHandler requestHandler;
    private final int maxObjectBytes;
    private final Executor pool;

    private @Nullable HttpStreamingCall<?, ?> current;

    /** Whether a stream has ended before its request's body, whose rest is now discarded. */
    private boolean isDiscarding;

    private @Nullable HttpRequest toUpgrade;

    StreamingCallInterceptor(
            Map<String, StreamingJsonGateway<?, ?>> byPath,
            HttpTimeoutHandler timeouts,
            RequestDecoder requests,
            HttpRequestHandler requestHandler,
            int maxObjectBytes,
            Executor pool) {
        this.byPath = byPath;
        this.timeouts = timeouts;
        this.requests = requests;
        this.requestHandler = requestHandler;
        this.maxObjectBytes = maxObjectBytes;
        this.pool = pool;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isDiscarding && message instanceof HttpContent content) {
            discard(ctx, content);
            return;
        }
        StreamingJsonGateway<?, ?> gateway = message instanceof HttpRequest request ? gateway(request) : null;
        if (gateway != null && WebSocketStream.isAsked((HttpRequest) message)) {
            toUpgrade = (HttpRequest) message;
        } else if (gateway != null) {
            begin(ctx, gateway, (HttpRequest) message);
        }
        if (toUpgrade != null) {
            upgrade(ctx, toUpgrade, message);
            return;
        }
        HttpStreamingCall<?, ?> call = current;
        if (call == null) {
            ctx.fireChannelRead(message);
        } else if (message instanceof HttpContent content) {
            call.onBody(content);
        }
    }

    /**
     * Upgrades to a WebSocket once the last part of the request has arrived. Even a request without a body has such a
     * part.
     */
    private void upgrade(ChannelHandlerContext ctx, HttpRequest request, Object part) {
        ReferenceCountUtil.release(part);
        StreamingJsonGateway<?, ?> gateway = gateway(request);
        if (part instanceof LastHttpContent && gateway != null) {
            toUpgrade = null;
            WebSocketStream.upgrade(ctx, request, gateway, timeouts, requestHandler, maxObjectBytes, pool);
        }
    }

    private @Nullable StreamingJsonGateway<?, ?> gateway(HttpRequest request) {
        boolean mayStream = request.method().equals(HttpMethod.POST) || WebSocketStream.isAsked(request);
        if (request.decoderResult().isFailure() || !mayStream) {
            return null;
        }
        RequestTarget target = RequestTarget.of(request);
        return target == null || target.cleanUri() != null ? null : byPath.get(target.path());
    }

    private void begin(ChannelHandlerContext ctx, StreamingJsonGateway<?, ?> gateway, HttpRequest request) {
        if (HttpUtil.is100ContinueExpected(request)) {
            ctx.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        ChunkedHttpFraming framing = new ChunkedHttpFraming(request, () -> current != null && current.isBodyComplete());
        current = new HttpStreamingCall<>(
                gateway, ctx, timeouts, framing, maxObjectBytes, pool, this::readOrWait, () -> answered(ctx, framing));
    }

    private void answered(ChannelHandlerContext ctx, ChunkedHttpFraming framing) {
        HttpStreamingCall<?, ?> done = current;
        if (done == null) {
            return;
        }
        current = null;
        done.end();
        if (done.isBodyComplete()) {
            requests.next();
        } else if (framing.isEarlyRefusal() || done.hasBodyFailed()) {
            requests.end(null);
        } else {
            // The response has not announced a close, so the client may send another request after this body.
            isDiscarding = true;
            timeouts.receiving(ctx, 0);
            requests.want(true);
        }
    }

    private void discard(ChannelHandlerContext ctx, HttpContent content) {
        content.release();
        if (content.decoderResult().isFailure()) {
            requests.end(null);
        } else if (content instanceof LastHttpContent) {
            isDiscarding = false;
            ctx.executor().execute(requests::next); // the decoder is the caller, and can't be entered again
        }
    }

    private void readOrWait() {
        requests.want(current == null || !current.hasUnread());
    }

    private void tellLate() {
        if (isDiscarding) {
            requests.end(null);
        } else if (current == null) {
            requestHandler.refuseLate();
        } else {
            current.late();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timeouts.whenLate(this::tellLate);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        HttpStreamingCall<?, ?> call = current;
        current = null;
        if (call != null) {
            call.end();
        }
        ctx.fireChannelInactive();
    }
}
