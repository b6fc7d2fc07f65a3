package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** Sends a stream as the chunked body of one HTTP response. */
record ChunkedHttpFraming(HttpHeaders headers, boolean takesChunks) implements StreamFraming {
    static ChunkedHttpFraming of(HttpRequest request) {
        return new ChunkedHttpFraming(
                request.headers(), !request.protocolVersion().equals(HttpVersion.HTTP_1_0));
    }

    @Override
    public void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        HttpRequestHandler.allowOrigins(head.headers());
        if (hasLines) {
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
            head.headers().set("grpc-metadata-content-type", "application/grpc");
        }
        if (takesChunks) {
            HttpUtil.setTransferEncodingChunked(head, true);
        } else {
            head.headers().set(HttpHeaderNames.CONNECTION, "close");
        }
        ctx.writeAndFlush(head);
    }

    @Override
    public ByteBufHolder line(ChannelHandlerContext ctx, String json) {
        return new DefaultHttpContent(
                ByteBufUtil.encodeString(ctx.alloc(), CharBuffer.wrap(json + "\n"), StandardCharsets.UTF_8));
    }

    @Override
    public Object end() {
        return LastHttpContent.EMPTY_LAST_CONTENT;
    }
}
