package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.ConsistencyHeaders;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the plain HTTP requests on an HTTP/2 connection before gRPC sees them. A reverse proxy sends both kinds
 * over one connection, and only the content type distinguishes them. Each plain request becomes an
 * {@link Http2StreamAsChannel}. Runs on the connection's event loop.
 */
final class PlainHttp2Interceptor extends Http2FrameListenerDecorator {
    private static final String GRPC = "application/grpc";

    /** The headers to copy if they can't be iterated, as with an older gRPC that an embedding application may bring. */
    private static final List<String> ESSENTIAL_HEADERS = Stream.concat(
                    ConsistencyHeaders.HEADERS.stream(),
                    Stream.of(
                            "accept",
                            "accept-encoding",
                            "authorization",
                            "origin",
                            "grpc-timeout",
                            "grpc-metadata-token",
                            "grpc-metadata-hasleader"))
            .toList();

    private final Channel connection;
    private final Http2ConnectionHandler handler;
    private final Http2Connection.PropertyKey key;
    private final Limit limit;
    private final HttpAccessConfig access;
    private final Consumer<ChannelPipeline> handlers;

    /** The streams that may still open, and where a refusal is reported. */
    record Limit(Semaphore permits, AdmissionControl admission) {}

    private PlainHttp2Interceptor(
            Channel connection,
            Http2ConnectionHandler handler,
            Limit limit,
            HttpAccessConfig access,
            Consumer<ChannelPipeline> handlers) {
        super(handler.decoder().frameListener());
        this.connection = connection;
        this.handler = handler;
        this.key = handler.connection().newKey();
        this.limit = limit;
        this.access = access;
        this.handlers = handlers;
    }

    /**
     * @param limit a stream beyond it is refused, and its client may retry
     * @param handlers adds the handlers that answer a request to a pipeline
     */
    static void install(
            Channel connection,
            Http2ConnectionHandler handler,
            Limit limit,
            HttpAccessConfig access,
            Consumer<ChannelPipeline> handlers) {
        PlainHttp2Interceptor interceptor = new PlainHttp2Interceptor(connection, handler, limit, access, handlers);
        handler.decoder().frameListener(interceptor);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Http2StreamAsChannel channel = stream.removeProperty(interceptor.key);
                if (channel != null) {
                    limit.permits.release();
                    channel.close();
                }
            }
        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        Http2StreamAsChannel open = channel(id);
        if (open != null) {
            open.onData(Unpooled.EMPTY_BUFFER, true); // these headers are the trailers
        } else if (!isPlainHttp(headers)) {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, endOfStream);
        } else if (limit.permits.tryAcquire()) {
            begin(ctx, handler.connection().stream(id), request(headers), endOfStream);
        } else {
            limit.admission.report("json_streams", new ClientId("", String.valueOf(connection.remoteAddress())));
            handler.resetStream(ctx, id, Http2Error.REFUSED_STREAM.code(), ctx.newPromise());
        }
    }

    /**
     * Whether the headers start a request that is not gRPC. Headers without a method or path are left for gRPC to
     * reject. A call from a forbidden origin counts as plain HTTP, so that {@link CorsAndHostFilter} refuses it.
     */
    private boolean isPlainHttp(Http2Headers headers) {
        CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
        boolean isGrpc = type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
        CharSequence origin = headers.get(HttpHeaderNames.ORIGIN);
        boolean isForbidden = origin != null && !access.allowsOrigin(origin.toString());
        return (!isGrpc || isForbidden) && headers.method() != null && headers.path() != null;
    }

    private void begin(ChannelHandlerContext ctx, Http2Stream stream, HttpRequest request, boolean endOfStream) {
        Http2StreamAsChannel channel =
                new Http2StreamAsChannel(connection, new Http2ResponseWriter(ctx, handler, stream));
        stream.setProperty(key, channel);
        connection.eventLoop().register(channel);
        handlers.accept(channel.pipeline());
        channel.pipeline().fireChannelRead(request);
        if (endOfStream) {
            channel.onData(Unpooled.EMPTY_BUFFER, true);
        }
    }

    private static HttpRequest request(Http2Headers headers) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        try {
            request.setMethod(HttpMethod.valueOf(headers.method().toString()));
            request.setUri(headers.path().toString());
            copy(headers, request.headers());
            request.headers().set(HttpHeaderNames.HOST, Objects.toString(headers.authority(), ""));
            request.headers().remove(HttpHeaderNames.UPGRADE);
        } catch (IllegalArgumentException malformed) {
            request.setDecoderResult(DecoderResult.failure(malformed));
        }
        return request;
    }

    private static void copy(Http2Headers from, HttpHeaders to) {
        try {
            for (Map.Entry<CharSequence, CharSequence> header : from) {
                // gRPC has decoded the values of "-bin" headers, which nothing here reads.
                if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())
                        && !AsciiString.of(header.getKey()).endsWith("-bin")) {
                    to.add(header.getKey(), header.getValue());
                }
            }
        } catch (UnsupportedOperationException olderGrpc) {
            ESSENTIAL_HEADERS.forEach(name -> to.add(name, from.getAll(AsciiString.of(name))));
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2StreamAsChannel channel = channel(id);
        if (channel == null) {
            return super.onDataRead(ctx, id, data, padding, endOfStream);
        }
        channel.onData(data, endOfStream);
        return padding;
    }

    private @Nullable Http2StreamAsChannel channel(int id) {
        Http2Stream stream = handler.connection().stream(id);
        return stream == null ? null : stream.getProperty(key);
    }
}
