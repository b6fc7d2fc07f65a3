package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.http.json.ChunkedJsonSender;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.http.page.BufferedHttpRequest;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.lockstep.node.rpc.http.page.HttpEndpoint;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.lockstep.node.rpc.http.page.RequestTarget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the complete requests of one HTTP/1 connection, one at a time. Runs on the connection's event loop. */
final class HttpRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpRequestHandler.class);

    /** A request up to this size is served even when memory is short, because such requests can't add up to much. */
    static final int SMALL_BYTES = 64 * 1024;

    /**
     * Answers count this many times, so that reads wait before {@link HttpMemoryLimiter} has to close connections: its
     * limit is half as large, and JSON takes about twice the size that a read reserves.
     */
    private static final int JSON_WEIGHT = 4;

    private final HttpEndpoint site;
    private final HttpTimeoutHandler timeouts;
    private final RequestDecoder requests;
    private final ResponseMemory answers;
    private final long limitNanos;

    private @Nullable RpcCall current;

    private boolean takesChunks = true;

    /** The requests whose answers have not been sent completely. */
    private int unanswered;

    private boolean isClosing;

    HttpRequestHandler(
            HttpEndpoint site,
            HttpTimeoutHandler timeouts,
            RequestDecoder requests,
            ResponseMemory answers,
            long limitNanos) {
        this.site = site;
        this.timeouts = timeouts;
        this.requests = requests;
        this.answers = answers;
        this.limitNanos = limitNanos;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            refuse(status(request.decoderResult().cause()));
            return;
        }
        if (request.protocolVersion().majorVersion() != 1) {
            // The HTTP version is unsupported. For example, a malformed HTTP/2 preface parses as such a request.
            refuse(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED);
            return;
        }
        takesChunks &= !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        RequestTarget target = RequestTarget.of(request);
        if (target == null) {
            refuse(HttpResponseStatus.BAD_REQUEST);
            return;
        }
        timeouts.answering();
        answer(
                ctx,
                new BufferedHttpRequest(
                        request.method(),
                        target,
                        request.headers(),
                        ByteString.copyFrom(request.content().nioBuffer())));
    }

    private void answer(ChannelHandlerContext ctx, BufferedHttpRequest request) {
        RpcCall call = RpcCall.begin(GrpcTimeout.nanos(request.headers()), limitNanos);
        call.setClient(ctx.channel().remoteAddress());
        HttpReceiver client = new HttpReceiver(ctx);
        call.setReservation(answers.open(client, JSON_WEIGHT));
        current = call;
        unanswered++;
        int bytes = request.body().size();
        timeouts.share().isServed(true);
        timeouts.share().hold(bytes);
        CompletableFuture<HttpEndpointResponse> response;
        try {
            response = bytes > SMALL_BYTES && timeouts.share().refuses(call.clientId())
                    ? CompletableFuture.completedFuture(
                            GatewayErrors.answer(ErrorMapping.of(KvError.TOO_MANY_REQUESTS)))
                    : site.answer(request, call);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        HttpMethod method = request.method();
        String path = request.path();
        response.whenComplete((done, failure) -> ctx.executor().execute(() -> {
            timeouts.share().release(bytes);
            timeouts.share().isServed(false);
            current = null;
            if (done != null) {
                write(client, call, done, method);
            } else {
                LOG.error("{} {} failed unexpectedly", method, path, failure);
                write(
                        client,
                        call,
                        HttpEndpointResponse.text(HttpResponseStatus.INTERNAL_SERVER_ERROR, "Internal Server Error\n"),
                        method);
            }
        }));
    }

    private void write(HttpReceiver client, RpcCall call, HttpEndpointResponse response, HttpMethod method) {
        ResponseMemory.Reservation memory = Objects.requireNonNull(call.reservation());
        ChannelHandlerContext ctx = client.context();
        ChunkedJsonSender pieces = response.pieces();
        if (pieces != null) {
            memory.sending(call, LargeResponseSpooler.SENDING_BYTES, pieces.sizeBytes());
            pieces.start(ctx, client::send, headOfPieces(response), whole -> {
                memory.close();
                onAnswered(ctx);
                if (whole) {
                    requests.next();
                }
            });
            return;
        }
        FullHttpResponse httpResponse = response(response);
        if (isClosing) {
            HttpUtil.setKeepAlive(httpResponse, false);
        }
        if (method.equals(HttpMethod.HEAD)) {
            httpResponse = httpResponse.replace(Unpooled.EMPTY_BUFFER);
        }
        int bytes = httpResponse.content().readableBytes();
        memory.sending(call, bytes, bytes);
        timeouts.share().hold(bytes);
        client.send(httpResponse).addListener(sent -> {
            memory.close();
            timeouts.share().release(bytes);
            onAnswered(ctx);
        });
        if (ctx.channel().isActive() && !isClosing) {
            requests.next();
        }
    }

    private void onAnswered(ChannelHandlerContext ctx) {
        if (--unanswered == 0 && isClosing) {
            ctx.close();
        }
    }

    /** Closes the connection after the answer that its client waits for, if there is one, but within this time. */
    void closeOnceAnswered(ChannelHandlerContext ctx, long withinMillis) {
        isClosing = true;
        if (unanswered == 0) {
            ctx.close();
            return;
        }
        // gRPC's server has accepted the connection, and closes it at once when it shuts down.
        ctx.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext last, ChannelPromise promise) {
                last.channel().closeFuture().addListener(closed -> promise.trySuccess());
            }
        });
        ctx.executor().schedule(() -> ctx.close(), withinMillis, TimeUnit.MILLISECONDS);
    }

    /**
     * Builds the head of a long answer. An HTTP/1.0 client does not support chunks, and reads until the connection
     * closes.
     */
    private HttpResponse headOfPieces(HttpEndpointResponse response) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status());
        response.headers().forEach(head.headers()::set);
        HttpUtil.setTransferEncodingChunked(head, takesChunks);
        if (isClosing) {
            HttpUtil.setKeepAlive(head, false);
        }
        return head;
    }

    private static FullHttpResponse response(HttpEndpointResponse response) {
        ByteBuf body = Unpooled.wrappedBuffer(response.body().asReadOnlyByteBuffer());
        FullHttpResponse httpResponse = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, response.status(), body);
        HttpHeaders headers = httpResponse.headers();
        response.headers().forEach(headers::set);
        headers.set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        return httpResponse;
    }

    private static HttpResponseStatus status(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return HttpResponseStatus.REQUEST_URI_TOO_LONG;
        }
        return cause instanceof TooLongHttpHeaderException
                ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
                : HttpResponseStatus.BAD_REQUEST;
    }

    /**
     * Answers a malformed, oversized or slow request with an error. Also closes the connection, because the start of
     * the next request can't be found.
     */
    private void refuse(HttpResponseStatus status) {
        refuse(status, "");
    }

    private void refuse(HttpResponseStatus status, String why) {
        endWith(HttpEndpointResponse.text(status, status.code() + " " + status.reasonPhrase() + why + "\n"));
    }

    void refuseForOverload() {
        endWith(GatewayErrors.answer(ErrorMapping.of(KvError.TOO_MANY_REQUESTS)));
    }

    private void endWith(HttpEndpointResponse last) {
        FullHttpResponse httpResponse = response(last);
        httpResponse.headers().set(HttpHeaderNames.CONNECTION, "close");
        requests.end(httpResponse);
    }

    /** Rejects a request that did not arrive completely in time. */
    void refuseLate() {
        refuse(HttpResponseStatus.REQUEST_TIMEOUT);
    }

    void refuseHost() {
        refuse(HttpResponseStatus.MISDIRECTED_REQUEST, ": use a host name that is in --host-whitelist, or use TLS");
    }

    void refuseOrigin(String origin) {
        refuse(HttpResponseStatus.FORBIDDEN, ": the origin \"" + origin + "\" is not allowed: add it to --cors");
    }

    void refuseUnreadable() {
        refuse(HttpResponseStatus.BAD_REQUEST);
    }

    /** Returns the handler that aggregates the request bodies of this connection. */
    HttpObjectAggregator bodies(int maxBytes) {
        return new HttpObjectAggregator(maxBytes) {
            @Override
            protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
                refuse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
            }
        };
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (current != null) {
            current.cancel();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The cause is a reset or a broken TLS record, so no answer can be sent.
        LOG.debug("HTTP connection of {} ends", ctx.channel().remoteAddress(), cause);
        ctx.close();
    }
}
