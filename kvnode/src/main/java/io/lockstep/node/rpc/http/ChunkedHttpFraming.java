package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.function.BooleanSupplier;

/** Sends a stream as the chunked body of one HTTP response. Runs on the connection's event loop. */
final class ChunkedHttpFraming implements StreamFraming {
    private final HttpHeaders headers;
    private final boolean takesChunks;
    private final BooleanSupplier isBodyComplete;
    private boolean isEarlyRefusal;

    /** @param isBodyComplete whether the request's body has been read to its end */
    ChunkedHttpFraming(HttpRequest request, BooleanSupplier isBodyComplete) {
        this.headers = request.headers();
        this.takesChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        this.isBodyComplete = isBodyComplete;
    }

    @Override
    public HttpHeaders headers() {
        return headers;
    }

    /** Whether the stream was refused before its body was complete. The caller must then close the connection. */
    boolean isEarlyRefusal() {
        return isEarlyRefusal;
    }

    @Override
    public void begin(ChannelHandlerContext ctx, HttpResponseStatus status, boolean hasLines) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        if (hasLines) {
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
            head.headers().set("grpc-metadata-content-type", "application/grpc");
        }
        HttpUtil.setTransferEncodingChunked(head, takesChunks);
        isEarlyRefusal = !status.equals(HttpResponseStatus.OK) && !isBodyComplete.getAsBoolean();
        if (isEarlyRefusal || !takesChunks) {
            head.headers().set(HttpHeaderNames.CONNECTION, "close");
        }
        if (isEarlyRefusal && ctx.channel().isActive()) {
            // That handler would close at once, and a client that is still sending would get a reset instead of the
            // response.
            ctx.pipeline().remove(HttpServerKeepAliveHandler.class);
        }
        ctx.writeAndFlush(head);
    }

    /**
     * A line is one chunk, as in etcd, since some clients parse each chunk as a message. Netty's encoder takes only
     * whole chunks, so the pieces of a long line bypass it.
     */
    @Override
    public ChannelFuture write(ChannelHandlerContext ctx, ByteBuf piece, int offset, int lineBytes) {
        boolean last = offset + piece.readableBytes() == lineBytes;
        ChannelHandlerContext encoder = ctx.pipeline().context(HttpResponseEncoder.class);
        if (!takesChunks || encoder == null || (offset == 0 && last)) {
            return ctx.writeAndFlush(new DefaultHttpContent(last ? piece.writeByte('\n') : piece));
        }
        if (offset == 0) {
            encoder.write(ByteBufUtil.writeAscii(ctx.alloc(), Integer.toHexString(lineBytes + 1) + "\r\n"));
        }
        if (last) {
            ByteBufUtil.writeAscii(piece, "\n\r\n");
        }
        return encoder.writeAndFlush(piece);
    }

    @Override
    public Object end() {
        return LastHttpContent.EMPTY_LAST_CONTENT;
    }
}
