package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries HTTP requests and their responses, one at a time. It is an HTTP/1 connection, an HTTP/2 stream or a WebSocket. A
 * subclass does the framing. This class passes each body to its {@link Reader}, and tells {@link SlowClients} what the client
 * holds and what the node waits for. Runs on the connection's event loop.
 */
public abstract class HttpLink {
    /** Progress counts in steps of this size, because a client that sends a byte a second is never silent. */
    static final int PIECE_BYTES = 16 << 10;

    /** Serves one request. */
    interface Reader {
        /** Takes ownership of a part of the body. */
        void onBody(ByteBuf part, boolean isLast);

        /** Called if the body is malformed, or does not arrive in time. The reader must end the response. */
        void onBodyFailed(boolean isLate);

        /** Called once the response has been sent, or can't be sent any more. */
        void onClosed();
    }

    final Channel channel;
    final HttpEntrance entrance;
    private final RequestRouter router;
    private final SlowClients.Wait arrival;
    private final SlowClients.Wait unread;
    private final SlowClients.Wait memory;

    /** Written by the event loop, read by the ticking thread, as is {@link #sentParts}. */
    private final AtomicLong receivedBytes = new AtomicLong();

    private final AtomicLong sentParts = new AtomicLong();

    private @Nullable HttpRequest request;
    private @Nullable Reader reader;
    private boolean isBodyComplete;
    private boolean hasResponse;
    private boolean isAwaitingClient;

    private boolean isClosed;
    private long requestBytes;
    private long responseBytes;

    protected HttpLink(Channel channel, RequestRouter router) {
        this.channel = channel;
        this.router = router;
        this.entrance = router.entrance();
        arrival = newWait(SlowClients.Kind.JSON_REQUEST, "slow request");
        unread = newWait(SlowClients.Kind.JSON_RESPONSE, "unread answer");
        memory = newWait(SlowClients.Kind.JSON_MEMORY, "memory");
        entrance.links.add(this);
    }

    private SlowClients.Wait newWait(SlowClients.Kind kind, String label) {
        LongSupplier progress = () -> receivedBytes.get() / PIECE_BYTES + sentParts.get();
        return entrance.slowClients.newWait(kind, ClientId.at(channel.remoteAddress()), progress, _ -> {
            entrance.ended.labelValues(label).inc();
            later(() -> drop(kind));
        });
    }

    /** The request may have arrived since the client was judged, and a call that is being served must not be cut off. */
    private void drop(SlowClients.Kind kind) {
        if (isAwaitingClient && responseBytes == 0) {
            onBodyFailed(true);
        } else if (responseBytes > 0 || kind == SlowClients.Kind.JSON_RESPONSE) {
            abort();
        }
    }

    /** Pauses or resumes the client's sending of the body. */
    protected abstract void setReading(boolean reading);

    /** Writes the head of a response. It is flushed with the body, unless it is informational. */
    protected abstract void writeHead(HttpResponse head);

    /** Writes and flushes a part of the response's body. The future completes once it has reached the socket. */
    protected abstract ChannelFuture writeBody(ByteBuf part, boolean isLast);

    /** Like {@link #writeBody}, for the piece at this offset of one line of JSON. */
    protected ChannelFuture writeLine(ByteBuf piece, int offset, int lineBytes) {
        return writeBody(offset + piece.readableBytes() == lineBytes ? piece.writeByte('\n') : piece, false);
    }

    protected abstract void onResponseSent();

    /** Ends the link at once. */
    protected abstract void abort();

    protected final RequestRouter router() {
        return router;
    }

    protected final boolean isBodyComplete() {
        return isBodyComplete;
    }

    /** Whether a request is in progress. */
    final boolean isBusy() {
        return request != null;
    }

    protected final void onHead(HttpRequest head) {
        begin(head);
        router.route(head, this);
    }

    final void begin(HttpRequest head) {
        request = head;
        isBodyComplete = false;
        hasResponse = false;
        holdRequest(0, true);
    }

    final void setReader(Reader next) {
        reader = next;
    }

    /** Takes ownership of a part of the body. Once the response has ended, the rest of the body is discarded. */
    protected final void onBody(ByteBuf part, boolean isLast) {
        onReceived(part.readableBytes());
        isBodyComplete = isLast;
        if (reader == null) {
            part.release();
        } else {
            reader.onBody(part, isLast);
        }
    }

    final void onReceived(int bytes) {
        receivedBytes.addAndGet(bytes);
    }

    void onBodyFailed(boolean isLate) {
        holdRequest(0, false);
        if (reader != null) {
            reader.onBodyFailed(isLate);
        } else if (!hasResponse) {
            refuse(HttpResponseStatus.REQUEST_TIMEOUT, "");
        } else {
            abort();
        }
    }

    /** Sets the memory of the request, and whether the node waits for more of it. A client that waits for the node is not dropped. */
    void holdRequest(long bytes, boolean awaitsClient) {
        requestBytes = bytes;
        isAwaitingClient = awaitsClient && !isClosed;
        if (isAwaitingClient) {
            arrival.begin();
        } else {
            arrival.end();
        }
        count();
    }

    /** Adds to the memory of the responses that are printed, but not sent. */
    final void holdResponse(long moreBytes) {
        responseBytes += moreBytes;
        count();
    }

    private void count() {
        long bytes = isClosed ? 0 : requestBytes + responseBytes;
        memory.hold(bytes);
        if (bytes > 0 && (isAwaitingClient || responseBytes > 0)) {
            memory.begin();
        } else {
            memory.pause();
        }
    }

    /** Answers a request that is not served with an error in plain text. */
    final void refuse(HttpResponseStatus status, String why) {
        respond(HttpEndpointResponse.text(status, status.code() + " " + status.reasonPhrase() + why + "\n"));
    }

    /** Sends a whole response, unless one has begun. */
    final void respond(HttpEndpointResponse response) {
        if (hasResponse || isClosed) {
            return;
        }
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status());
        response.headers().forEach(head.headers()::set);
        HttpUtil.setContentLength(head, response.body().size());
        sendHead(head);
        ByteString body =
                request != null && request.method().equals(HttpMethod.HEAD) ? ByteString.EMPTY : response.body();
        holdResponse(body.size());
        holdRequest(0, false);
        unread.begin();
        sendRest(body);
    }

    /** Sends pieces, so that a slow reader shows its progress. */
    private void sendRest(ByteString body) {
        ByteBuf piece = Unpooled.wrappedBuffer(
                body.substring(0, Math.min(body.size(), PIECE_BYTES)).asReadOnlyByteBuffer());
        if (body.size() <= PIECE_BYTES) {
            sendLast(piece);
        } else {
            counted(writeBody(piece, false))
                    .addListener(sent ->
                            later(sent.isSuccess() ? () -> sendRest(body.substring(PIECE_BYTES)) : this::abort));
        }
    }

    final boolean hasResponse() {
        return hasResponse;
    }

    final void sendHead(HttpResponse head) {
        hasResponse = true;

        entrance.access()
                .addCorsHeaders(request == null ? null : request.headers().get(HttpHeaderNames.ORIGIN), head.headers());
        writeHead(head);
    }

    final ChannelFuture counted(ChannelFuture write) {
        return write.addListener(sent -> sentParts.incrementAndGet());
    }

    final long sentProgress() {
        return sentParts.get();
    }

    /** Ends the response. It continues in a task of its own, because the connection is in the middle of a write. */
    final void sendLast(ByteBuf part) {
        if (!isClosed) {
            unread.begin();
        }
        holdRequest(0, false);
        counted(writeBody(part, true))
                .addListener(sent -> later(() -> {
                    endRequest();
                    if (!sent.isSuccess()) {
                        abort();
                    } else if (!isClosed) {
                        onResponseSent();
                    }
                }));
    }

    private void endRequest() {
        Reader ended = reader;
        reader = null;
        request = null;
        responseBytes = 0;
        unread.end();
        holdRequest(0, false);
        if (ended != null) {
            ended.onClosed();
        }
    }

    /** Lets an error answer a request whose head is incomplete. */
    final void awaitNextRequest() {
        hasResponse = false;
        isBodyComplete = false;
    }

    protected final void onLinkClosed() {
        isClosed = true;
        entrance.links.remove(this);
        endRequest();
    }

    /** Runs the step on the event loop, in a task of its own. Any thread may call. */
    final void later(Runnable step) {
        try {
            channel.eventLoop().execute(step);
        } catch (RejectedExecutionException stopped) {
            // The event loop has closed its connections.
        }
    }
}
