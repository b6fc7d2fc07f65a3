package io.lockstep.node.rpc.grpc;

import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Call;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests of one stream that gRPC buffers, because they are incomplete or the service has not asked for them.
 * Flow control bounds them only for each stream. Runs on the connection's event loop.
 */
final class UnreadRequestLimiter implements GrpcConnection.StreamOwner {
    private static final int COPY_ABOVE_BYTES = 4 << 20;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final Budget budget;
    private final Call call;

    private Budget.@Nullable Permit permit;
    private long bytes;
    private boolean requestRead;
    private boolean closed;

    UnreadRequestLimiter(GrpcConnection connection, int stream, Call call) {
        this.connection = connection;
        this.stream = Objects.requireNonNull(connection.stream(stream));
        this.budget = call.unreadRequests();
        this.call = call;
        connection.setOwner(stream, this);
    }

    /**
     * Counts a frame, and returns the buffer for gRPC, which the caller must release. A frame keeps the much larger buffer
     * of its read alive, so it is copied while many requests are unread.
     */
    ByteBuf beforeFrame(ByteBuf data) {
        bytes += closed ? 0 : data.readableBytes();
        return bytes > LargeRequestLimiter.SMALL_BYTES && budget.used() > COPY_ABOVE_BYTES
                ? data.copy()
                : data.retain();
    }

    /** Ends the stream if what gRPC has kept exceeds the client's share. */
    void afterFrame() {
        release();
        if (bytes > LargeRequestLimiter.SMALL_BYTES && stream.state() != Http2Stream.State.CLOSED) {
            permit = budget.tryAcquire(call.clientId(), bytes);
            if (permit == null) {
                budget.report(call.clientId());
                end();
            }
        }
    }

    private void end() {
        if (requestRead || stream.isHeadersSent()) {
            connection.abort(stream.id(), ErrorMapping.unreadRequests());
        } else {
            connection.abort(stream.id(), Exchange.Abort.REPEAT);
        }
    }

    /** gRPC has returned all bytes up to the end of this request to flow control, and no later ones. */
    void onRequestRead() {
        requestRead = true;
        bytes = connection.handler().decoder().flowController().unconsumedBytes(stream);
        if (permit != null) {
            permit.resize(Math.max(1, bytes));
        }
    }

    /** Stops counting, because gRPC keeps nothing more of this call. Its client may keep the stream open much longer. */
    @Override
    public void onClosed() {
        closed = true;
        bytes = 0;
        release();
    }

    private void release() {
        if (permit != null) {
            permit.release();
            permit = null;
        }
    }
}
