package io.lockstep.node.rpc.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;

/**
 * Enforces {@link HttpAccessConfig} for the requests of one connection, which arrive one at a time. Runs on its event loop.
 */
final class CorsAndHostFilter extends ChannelDuplexHandler {
    private final HttpAccessConfig access;
    private final boolean checksHosts;
    private final HttpRequestHandler requestHandler;
    private String origin = "";
    private boolean refused;

    CorsAndHostFilter(HttpAccessConfig access, boolean checksHosts, HttpRequestHandler requestHandler) {
        this.access = access;
        this.checksHosts = checksHosts;
        this.requestHandler = requestHandler;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request && request.decoderResult().isSuccess()) {
            origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
            if (checksHosts && !access.allowsHost(request.headers().get(HttpHeaderNames.HOST, ""))) {
                refused = true;
                requestHandler.refuseHost();
            }
        }
        if (refused) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response && !access.allowsAllOrigins()) {
            narrow(response.headers());
        }
        ctx.write(message, promise);
    }

    private void narrow(HttpHeaders headers) {
        headers.add(HttpHeaderNames.VARY, "origin");
        if (access.origins().contains(origin)) {
            headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        } else {
            headers.remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN)
                    .remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS)
                    .remove(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS)
                    .remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS);
        }
    }
}
