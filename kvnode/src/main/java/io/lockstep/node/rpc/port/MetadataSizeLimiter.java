package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.ErrorMapping;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import java.util.Map;

/**
 * Refuses a request whose headers are too large, with a status that says so. netty's own limit would reset the stream or
 * close the connection, so it is set much higher. Runs on the event loop, before anything keeps the headers.
 */
final class MetadataSizeLimiter extends Http2FrameListenerDecorator {
    /** netty's limit. A connection decodes only one block of headers at a time. */
    static final int MAX_DECODED_BYTES = 256 << 10;

    /** The metadata limit of a call, which is gRPC's default. Every open call may hold this much memory. */
    private static final int MAX_BYTES = 8 << 10;

    /** What HTTP/2 adds to the size of each header. */
    private static final int OVERHEAD_BYTES = 32;

    private final GrpcConnection connection;
    private int newestStream;

    private MetadataSizeLimiter(GrpcConnection connection) {
        super(connection.handler().decoder().frameListener());
        this.connection = connection;
    }

    /** Must be called after the connection's other frame listeners are installed. */
    static void install(GrpcConnection connection) {
        connection.handler().decoder().frameListener(new MetadataSizeLimiter(connection));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        boolean isTrailers = stream <= newestStream;
        newestStream = Math.max(newestStream, stream);
        int bytes = sizeBytes(headers);
        if (bytes <= MAX_BYTES) {
            super.onHeadersRead(ctx, stream, headers, dependency, weight, exclusive, padding, endOfStream);
            return;
        }
        if (isTrailers) {
            throw Http2Exception.streamError(stream, Http2Error.PROTOCOL_ERROR, "the trailers are too large");
        }
        connection.write(stream, refusal(headers, bytes), true);
        if (!endOfStream) {
            connection.handler().resetStream(ctx, stream, Http2Error.NO_ERROR.code(), ctx.newPromise());
        }
        connection.flushSoon();
    }

    private static Http2Headers refusal(Http2Headers request, int bytes) {
        return String.valueOf(request.get(HttpHeaderNames.CONTENT_TYPE)).startsWith("application/grpc")
                ? GrpcHeaders.trailersOnly(ErrorMapping.metadataTooLarge(bytes, MAX_BYTES), Map.of())
                : ReadOnlyHttp2Headers.serverHeaders(
                        false, HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.codeAsText());
    }

    private static int sizeBytes(Http2Headers headers) {
        try {
            int bytes = 0;
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                bytes += header.getKey().length() + header.getValue().length() + OVERHEAD_BYTES;
            }
            return bytes;
        } catch (UnsupportedOperationException e) {
            // An application that embeds a node may bring an older gRPC, whose headers can only be printed.
            return headers.toString().length();
        }
    }
}
