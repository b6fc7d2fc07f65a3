package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.http.json.ExtensionFieldFilter;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.http.json.JsonObjectSplitter;
import io.lockstep.node.rpc.http.page.StreamingJsonGateway;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One streaming call over HTTP/1. Splits the body into requests, and passes them on as fast as the method accepts them.
 * Runs on the connection's event loop; only answers and the completion of requests come from other threads.
 */
final class HttpStreamingCall<Q extends Message, R extends Message> {
    private final StreamingJsonGateway<Q, R> gateway;
    private final ChannelHandlerContext ctx;
    private final HttpTimeoutHandler timeouts;
    private final Runnable handedOn;
    private final JsonStreamResponseQueue<R> responses;
    private final JsonObjectSplitter objects;

    /** The bytes of the body that have been read from the socket but not parsed yet. */
    private final CompositeByteBuf unread;

    private final @Nullable Future<?> timeout;
    private StreamingJsonGateway.@Nullable Open<Q> open;
    private int requestsInHand;
    private int requests;
    private boolean bodyComplete;
    private boolean bodyFailed;
    private boolean halfClosed;
    private boolean over;

    HttpStreamingCall(
            StreamingJsonGateway<Q, R> gateway,
            ChannelHandlerContext ctx,
            HttpTimeoutHandler timeouts,
            StreamFraming framing,
            int maxObjectBytes,
            Executor pool,
            Runnable handedOn,
            Runnable answered) {
        this.gateway = gateway;
        this.ctx = ctx;
        this.timeouts = timeouts;
        this.handedOn = handedOn;
        this.unread = ctx.alloc().compositeBuffer();
        this.objects = new JsonObjectSplitter(maxObjectBytes);
        this.responses = new JsonStreamResponseQueue<>(
                ctx, framing, pool, timeouts, gateway.openStreams(), this::ready, answered);
        responses.setStrict(gateway.isStrictJson() && !ExtensionFieldFilter.areUsedBy(framing.headers()));
        this.open = gateway.open(responses, framing.headers(), ctx.channel().remoteAddress());
        long nanos = GrpcTimeout.nanos(framing.headers());
        this.timeout = nanos == GrpcTimeout.NONE
                ? null
                : ctx.executor().schedule(() -> close(ErrorMapping.deadlineExceeded()), nanos, TimeUnit.NANOSECONDS);
    }

    /** Receives a part of the body, and takes ownership of its buffer. */
    void onBody(HttpContent content) {
        if (over || content.decoderResult().isFailure()) {
            content.release();
            if (!over) {
                bodyFailed = true;
                close(ErrorMapping.unreadable("the body can't be read"));
            }
            return;
        }
        bodyComplete = content instanceof LastHttpContent;
        unread.addComponent(true, content.content());
        handOn();
    }

    /** Whether a part of the body waits to be parsed. The socket is not read meanwhile, so little data waits. */
    boolean hasUnread() {
        return !over && unread.isReadable();
    }

    /** Whether the whole request was read, so that another may follow it on this connection. */
    boolean isBodyComplete() {
        return bodyComplete;
    }

    /** Whether the body was malformed or late, so that it is useless to wait for its end. */
    boolean hasBodyFailed() {
        return bodyFailed;
    }

    private void handOn() {
        StreamingJsonGateway.Open<Q> stream = open;
        try {
            while (stream != null && !stream.call().isOver() && mayTakeOne()) {
                ByteString json = objects.next(unread);
                if (json == null) {
                    waitForMore();
                    endOfBody(stream);
                    break;
                }
                timeouts.answering();
                take(stream, json);
            }
            if (gateway.takesOneRequest() && requests > 0) {
                // As in etcd's gateway, a method that takes one request ignores the rest of the body.
                unread.skipBytes(unread.readableBytes());
            }
        } catch (RuntimeException e) {
            fail(e);
        }
        unread.discardReadComponents();
        if (unread.isReadable() && stream != null && !stream.call().isOver()) {
            // The client is waiting for this node, so the request timeout must not run.
            timeouts.answering();
        }
        handedOn.run();
    }

    /**
     * Starts the request timeout if the first JSON object has not arrived or an object is incomplete, since such a
     * request holds memory.
     */
    private void waitForMore() {
        if (bodyComplete) {
            timeouts.answering();
        } else if (requests == 0 || objects.isWithinObject()) {
            timeouts.receiving(ctx, 0);
        }
    }

    private boolean mayTakeOne() {
        return (requests == 0 || !gateway.takesOneRequest())
                && requestsInHand < gateway.maxOpenRequests()
                && responses.isReady();
    }

    private void take(StreamingJsonGateway.Open<Q> stream, ByteString json) {
        requests++;
        requestsInHand++;
        Q request = gateway.parse(json);
        responses.setStrict(responses.isStrict() && !ExtensionFieldFilter.areUsedBy(request));
        CompletableFuture<?> taken = stream.listener().onRequest(request);
        if (taken.isDone()) {
            requestsInHand--;
        } else {
            taken.whenComplete((done, failure) -> ctx.executor().execute(() -> {
                requestsInHand--;
                if (!over) {
                    handOn();
                }
            }));
        }
    }

    private void endOfBody(StreamingJsonGateway.Open<Q> stream) {
        if (!bodyComplete || halfClosed) {
            return;
        }
        if (objects.isWithinObject()) {
            throw new GatewayJson.Unreadable(ErrorMapping.unreadable("the body ends within an object"));
        }
        halfClosed = true;
        if (gateway.takesOneRequest() && requests == 0) {
            take(stream, ByteString.EMPTY);
        }
        if (!stream.call().isOver()) {
            stream.listener().onHalfClose();
        }
    }

    /** Continues the stream once the connection is ready for answers again. */
    private void ready() {
        StreamingJsonGateway.Open<Q> stream = open;
        if (stream == null || over) {
            return;
        }
        if (!stream.call().isOver()) {
            try {
                stream.listener().onReady();
            } catch (RuntimeException e) {
                fail(e);
            }
        }
        handOn();
    }

    private void fail(RuntimeException failure) {
        close(GatewayJson.status(failure, "a stream over HTTP"));
    }

    /** Ends the stream because an object of the body did not arrive completely in time. */
    void late() {
        bodyFailed = true;
        close(ErrorMapping.of(KvError.TIMEOUT));
    }

    private void close(Status status) {
        if (open != null) {
            open.call().close(status);
        }
    }

    /** Releases the stream, after its last answer was written or its connection has closed. */
    void end() {
        if (over) {
            return;
        }
        over = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
        unread.release();
        StreamingJsonGateway.Open<Q> stream = open;
        if (stream != null) {
            StreamCall<?> call = stream.call();
            call.onTransportClosed();
            gateway.end(call);
            stream.listener().onEnd();
        }
    }
}
