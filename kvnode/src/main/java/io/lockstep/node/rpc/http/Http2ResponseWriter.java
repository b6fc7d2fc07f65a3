package io.lockstep.node.rpc.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.ReferenceCountUtil;

/**
 * The sending side of a {@link Http2StreamAsChannel}: writes the parts of an answer as HTTP/2 frames. A write completes once
 * flow control has allowed it and it has reached the socket, so a client that does not read slows the writer down. Runs
 * on the event loop.
 */
final class Http2ResponseWriter extends ChannelOutboundHandlerAdapter {
    /** The channel is not writable while more than this is pending. A socket has the same limit. */
    private static final int MAX_PENDING_BYTES = 64 * 1024;

    private final ChannelHandlerContext connection;
    private final Http2ConnectionHandler handler;
    private final Http2Stream stream;
    private long pendingBytes;
    private boolean flushScheduled;

    /** Whether the last part has been written. It may still wait for the client's flow-control window. */
    private boolean isComplete;

    private boolean isSent;

    Http2ResponseWriter(ChannelHandlerContext connection, Http2ConnectionHandler handler, Http2Stream stream) {
        this.connection = connection;
        this.handler = handler;
        this.stream = stream;
    }

    boolean isComplete() {
        return isComplete;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object part, ChannelPromise promise) {
        if (isComplete || !ctx.channel().isOpen()) {
            ReferenceCountUtil.release(part);
            promise.tryFailure(new IllegalStateException("the stream has ended"));
        } else if (part instanceof HttpResponse head && head.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
            writeHead(head);
            ReferenceCountUtil.release(part);
            promise.trySuccess();
        } else {
            if (part instanceof HttpResponse head) {
                writeHead(head);
            }
            if (part instanceof HttpContent content) {
                writeContent(ctx, content, promise);
            } else {
                promise.trySuccess();
            }
        }
    }

    private void writeHead(HttpResponse head) {
        handler.encoder()
                .writeHeaders(
                        connection,
                        stream.id(),
                        HttpConversionUtil.toHttp2Headers(head, false),
                        0,
                        false,
                        connection.newPromise());
    }

    private void writeContent(ChannelHandlerContext ctx, HttpContent content, ChannelPromise promise) {
        int bytes = content.content().readableBytes();
        boolean last = content instanceof LastHttpContent;
        isComplete = last;
        pending(ctx, bytes);
        ChannelFuture written = handler.encoder()
                .writeData(connection, stream.id(), content.content(), 0, last, connection.newPromise());
        written.addListener(done -> {
            pending(ctx, -bytes);
            isSent = last && done.isSuccess();
            if (done.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(done.cause());
            }
            if (last) {
                // Close in a separate task, because netty has not yet recorded that this side of the stream has ended.
                ctx.executor().execute(ctx::close);
            }
        });
    }

    private void pending(ChannelHandlerContext ctx, int moreBytes) {
        pendingBytes += moreBytes;
        ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
        if (buffer != null) {
            buffer.setUserDefinedWritability(1, pendingBytes <= MAX_PENDING_BYTES);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        flushSoon();
    }

    /** Flushes in a separate task, because the caller may be inside a flush of the connection. */
    private void flushSoon() {
        if (!flushScheduled) {
            flushScheduled = true;
            connection.executor().execute(() -> {
                flushScheduled = false;
                connection.channel().flush();
            });
        }
    }

    /** Lets the client send this many more bytes. */
    void consumed(int bytes) {
        try {
            if (handler.decoder().flowController().consumeBytes(stream, bytes)) {
                flushSoon();
            }
        } catch (Http2Exception e) {
            handler.onError(connection, false, e);
        }
    }

    /**
     * Resets the stream, unless both sides have finished. A client that has its whole answer is only asked to stop
     * sending.
     */
    void end(boolean requestIsWhole) {
        if (stream.state() != Http2Stream.State.CLOSED && !(isSent && requestIsWhole)) {
            Http2Error reason = isSent ? Http2Error.NO_ERROR : Http2Error.CANCEL;
            handler.resetStream(connection, stream.id(), reason.code(), connection.newPromise());
            flushSoon();
        }
    }
}
