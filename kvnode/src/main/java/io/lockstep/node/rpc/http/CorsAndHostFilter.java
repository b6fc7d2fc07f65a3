package io.lockstep.node.rpc.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;

/**
 * Refuses the requests that {@link HttpAccessConfig} forbids. A browser sends a simple POST or opens a WebSocket without
 * asking the server first, so it is not enough to omit the CORS headers.
 *
 * <p>An origin that equals the Host header is no exception, because that is what a page sends after DNS rebinding.
 *
 * <p>The requests of a connection arrive one at a time, on its event loop.
 */
final class CorsAndHostFilter extends ChannelInboundHandlerAdapter {
    private final HttpAccessConfig access;
    private final boolean checksHosts;
    private final CorsHeaders corsHeaders;
    private final HttpRequestHandler requestHandler;
    private boolean refused;

    CorsAndHostFilter(
            HttpAccessConfig access, boolean checksHosts, CorsHeaders corsHeaders, HttpRequestHandler requestHandler) {
        this.access = access;
        this.checksHosts = checksHosts;
        this.corsHeaders = corsHeaders;
        this.requestHandler = requestHandler;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request && request.decoderResult().isSuccess()) {
            check(request.headers());
        }
        if (refused) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }

    private void check(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        corsHeaders.setOrigin(origin);
        if (checksHosts && !access.allowsHost(headers.get(HttpHeaderNames.HOST, ""))) {
            refused = true;
            requestHandler.refuseHost();
        } else if (origin != null && !access.allowsOrigin(origin)) {
            refused = true;
            requestHandler.refuseOrigin(origin);
        }
    }
}
