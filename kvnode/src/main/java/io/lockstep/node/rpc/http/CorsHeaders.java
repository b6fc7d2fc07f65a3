package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.ConsistencyHeaders;
import io.lockstep.proto.metadata.ResponseMetadata;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Adds the headers that let a web page of an allowed origin read a response. Runs on the connection's event loop. */
final class CorsHeaders extends ChannelOutboundHandlerAdapter {
    private static final String ALLOWED_HEADERS =
            "accept, content-type, authorization, " + String.join(", ", ConsistencyHeaders.HEADERS);

    private static final String EXPOSED_HEADERS = String.join(", ", ResponseMetadata.ALL);

    private final HttpAccessConfig access;
    private @Nullable String origin;

    CorsHeaders(HttpAccessConfig access) {
        this.access = access;
    }

    /** Sets the origin of the current request, or null if it has none. */
    void setOrigin(@Nullable String origin) {
        this.origin = origin;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            addTo(response.headers());
        }
        ctx.write(message, promise);
    }

    private void addTo(HttpHeaders headers) {
        if (access.allowsAllOrigins()) {
            allow("*", headers);
            return;
        }
        headers.add(HttpHeaderNames.VARY, "origin");
        if (origin != null && access.allowsOrigin(origin)) {
            allow(origin, headers);
        }
    }

    private static void allow(String origin, HttpHeaders headers) {
        headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, ALLOWED_HEADERS)
                .set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED_HEADERS)
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
}
