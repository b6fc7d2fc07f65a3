package io.lockstep.node.rpc.grpc;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.concurrent.TimeUnit;

/** Carries out the verdicts of a connection's {@link SocketBacklog}. Runs on the event loop. */
final class BacklogShedder {
    private static final long CLOSE_DELAY_MILLIS = 200;

    private final GrpcConnection connection;
    private final AdmissionControl admission;
    private final SocketBacklog backlog = new SocketBacklog(System.nanoTime());

    BacklogShedder(GrpcConnection connection, AdmissionControl admission) {
        this.connection = connection;
        this.admission = admission;
    }

    /** Whether the call must be refused. Refusing it at its headers is cheapest. */
    boolean isLate(ChannelHandlerContext ctx, Http2Headers headers) {
        CharSequence timeout = headers.get(GrpcHeaders.TIMEOUT);
        if (timeout == null) {
            return false;
        }
        if (!backlog.isInTurn()) {
            ctx.executor().execute(() -> backlog.endTurn(System.nanoTime()).ifPresent(connection::ping));
        }
        SocketBacklog.Verdict verdict = backlog.onCall(GrpcTimeout.nanos(timeout), System.nanoTime());
        if (verdict == SocketBacklog.Verdict.CLOSE) {
            admission.reportDrop(DropReason.EXPIRED_CALLS, connection.caller().address());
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

    /** Whether requests may be waiting in the socket. */
    boolean exists() {
        return backlog.exists(System.nanoTime());
    }

    /** Returns false if the ping is gRPC's. */
    boolean onPingAck(long payload) {
        return backlog.onResponse(payload);
    }
}
