package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Carries out the verdicts of a connection's {@link SocketBacklog}. It refuses a call at its headers, which is cheapest, and
 * discards the request that follows. Runs on the event loop.
 */
final class BacklogShedder extends Http2FrameListenerDecorator {
    private static final long CLOSE_DELAY_MILLIS = 200;

    private final Map<AsciiString, UnaryMethod<?, ?>> methods;
    private final GrpcConnection connection;
    private final SocketBacklog backlog;
    private final Http2Connection.PropertyKey refused;

    /** @param methods those that may be refused, by path */
    BacklogShedder(Map<AsciiString, UnaryMethod<?, ?>> methods, GrpcConnection connection, SocketBacklog backlog) {
        super(connection.handler().decoder().frameListener());
        this.methods = methods;
        this.connection = connection;
        this.backlog = backlog;
        this.refused = connection.handler().connection().newKey();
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
        UnaryMethod<?, ?> method =
                endOfStream || !(headers.path() instanceof AsciiString path) ? null : methods.get(path);
        if (method != null && isLate(ctx, method, headers)) {
            stream(id).setProperty(refused, true);
            method.refuseLate(connection, stream(id));
        } else if (!isRefused(id)) {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, endOfStream);
        }
    }

    private boolean isLate(ChannelHandlerContext ctx, UnaryMethod<?, ?> method, Http2Headers headers) {
        CharSequence timeout = headers.get(GrpcHeaders.TIMEOUT);
        if (timeout == null) {
            return false;
        }
        if (!backlog.isInTurn()) {
            ctx.executor().execute(() -> backlog.endTurn(System.nanoTime()).ifPresent(connection::ping));
        }
        SocketBacklog.Verdict verdict = backlog.onCall(GrpcTimeout.nanos(timeout), System.nanoTime());
        if (verdict == SocketBacklog.Verdict.CLOSE) {
            method.components().openCalls().reportExpired(connection.client());
            ctx.executor().execute(() -> close(ctx));
        }
        // Refusals would pile up for a client that does not read.
        return verdict != SocketBacklog.Verdict.SERVE && ctx.channel().isWritable();
    }

    /** The GOAWAY tells the client which calls were not read. It gets a moment to arrive, since closing resets the socket. */
    private void close(ChannelHandlerContext ctx) {
        ctx.channel().config().setAutoRead(false);
        int lastRead = connection.handler().connection().remote().lastStreamCreated();
        ByteBuf reason = ByteBufUtil.writeAscii(ctx.alloc(), "calls expire unread");
        connection.handler().goAway(ctx, lastRead, Http2Error.NO_ERROR.code(), reason, ctx.newPromise());
        connection.flush();
        ctx.executor()
                .schedule(
                        () -> {
                            ctx.close();
                        },
                        CLOSE_DELAY_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        return isRefused(id) ? data.readableBytes() + padding : super.onDataRead(ctx, id, data, padding, endOfStream);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long payload) throws Http2Exception {
        if (!backlog.onAnswer(payload)) {
            super.onPingAckRead(ctx, payload);
        }
    }

    private boolean isRefused(int id) {
        Http2Stream stream = stream(id);
        return stream != null && stream.getProperty(refused) != null;
    }

    private Http2Stream stream(int id) {
        return connection.handler().connection().stream(id);
    }
}
