package io.lockstep.node.rpc.grpc;

import io.lockstep.node.rpc.http.HttpLink;
import io.lockstep.node.rpc.http.RequestRouter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.Objects;

/** An HTTP/2 stream with a request that is not gRPC. While its body is not wanted, the client's window stays closed. */
final class Http2Link extends HttpLink implements GrpcConnection.StreamOwner {
    private final GrpcConnection connection;
    private final Http2Stream stream;
    private boolean isReading = true;
    private int unconsumedBytes;

    private Http2Link(GrpcConnection connection, int stream, RequestRouter router) {
        super(connection.channel(), router);
        this.connection = connection;
        this.stream = Objects.requireNonNull(connection.stream(stream));
    }

    static void open(
            GrpcConnection connection, int stream, RequestRouter router, Http2Headers headers, boolean endOfStream) {
        if (!router.entrance().tryOpenStream(connection.caller().address())) {
            connection.reset(stream, Http2Error.REFUSED_STREAM);
            return;
        }
        Http2Link link = new Http2Link(connection, stream, router);
        connection.setOwner(stream, link);
        link.onHead(request(headers));
        if (endOfStream) {
            link.onBody(Unpooled.EMPTY_BUFFER, true);
        }
    }

    private static HttpRequest request(Http2Headers headers) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        try {
            request.setMethod(HttpMethod.valueOf(headers.method().toString()));
            request.setUri(headers.path().toString());
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                // gRPC has decoded the values of "-bin" headers, which nothing here reads.
                if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())
                        && !AsciiString.of(header.getKey()).endsWith("-bin")) {
                    request.headers().add(header.getKey(), header.getValue());
                }
            }
            request.headers().set(HttpHeaderNames.HOST, Objects.toString(headers.authority(), ""));
        } catch (IllegalArgumentException malformed) {
            request.setDecoderResult(DecoderResult.failure(malformed));
        }
        return request;
    }

    /** Copies the data, because it is a slice that would keep the whole socket buffer alive. */
    @Override
    public int onData(ByteBuf data, boolean isLast) {
        unconsumedBytes += data.readableBytes();
        onBody(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data)), isLast);
        setReading(isReading);
        return 0;
    }

    @Override
    protected void setReading(boolean reading) {
        isReading = reading;
        int bytes = reading ? unconsumedBytes : 0;
        unconsumedBytes -= bytes;
        try {
            if (connection.handler().decoder().flowController().consumeBytes(stream, bytes)) {
                connection.flushSoon();
            }
        } catch (Http2Exception e) {
            connection.reset(stream.id(), Http2Error.INTERNAL_ERROR);
        }
    }

    @Override
    protected void writeHead(HttpResponse head) {
        connection.write(stream.id(), HttpConversionUtil.toHttp2Headers(head, false), false);
        connection.flushSoon();
    }

    @Override
    protected ChannelFuture writeBody(ByteBuf part, boolean isLast) {
        connection.flushSoon();
        return connection.write(stream.id(), part, isLast);
    }

    /** A client that has its whole response is only asked to stop sending. */
    @Override
    protected void onResponseSent() {
        if (!isBodyComplete()) {
            connection.reset(stream.id(), Http2Error.NO_ERROR);
            connection.flushSoon();
        }
    }

    @Override
    protected void abort() {
        connection.reset(stream.id(), Http2Error.CANCEL);
        connection.flushSoon();
    }

    @Override
    public void onClosed() {
        router().entrance().closeStream();
        onLinkClosed();
    }
}
