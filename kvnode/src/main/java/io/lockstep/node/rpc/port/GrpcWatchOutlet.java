package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.lockstep.node.rpc.QueuedOutlet;
import io.lockstep.node.rpc.StreamBuffers;
import io.lockstep.node.rpc.intake.OpenStreamTracker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the responses of a watch stream straight to its HTTP/2 connection. gRPC would copy each whole response into
 * network buffers, once for every watcher. It still writes the headers and the trailers.
 */
final class GrpcWatchOutlet<R extends Message> extends QueuedOutlet<R> {
    /** The piece that waits for a client that accepts nothing now. */
    private static final int SMALL_PIECE_BYTES = 512;

    /** With more streams on a connection, their small pieces share a flush. */
    private static final int FEW_STREAMS = 4;

    private final GrpcOutlet<R> grpc;
    private final GrpcConnection connection;
    private final int streamId;
    private final StreamBuffers buffers;
    private ServerCall.Listener<?> listener = new ServerCall.Listener<Message>() {};

    /** The rest of the batch. It wraps arrays, so it need not be released. */
    private ByteBuf unsent = Unpooled.EMPTY_BUFFER;

    /** Must be called while gRPC starts the call. */
    GrpcWatchOutlet(GrpcOutlet<R> grpc, GrpcConnection connection, OpenStreamTracker streams) {
        super(connection.loop(), streams.bytesForAnother());
        this.grpc = grpc;
        this.connection = connection;
        this.streamId = connection.startingStream();
        this.buffers = streams.buffers();
    }

    /** Sets who is notified of space in the queue and of a reset, since gRPC notices neither. */
    void setListener(ServerCall.Listener<?> listener) {
        this.listener = listener;
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    protected void write(List<Response> batch) {
        List<byte[]> parts = new ArrayList<>(2 * batch.size());
        for (Response response : batch) {
            byte[] head = response.head().toByteArray();
            byte[] events =
                    response.events() == null ? new byte[0] : response.events().protobuf();
            parts.add(ByteBuffer.allocate(GrpcConnection.PREFIX_BYTES + head.length)
                    .put((byte) 0)
                    .putInt(head.length + events.length)
                    .put(head)
                    .array());
            parts.add(events);
        }
        unsent = Unpooled.wrappedBuffer(parts.toArray(byte[][]::new));
        grpc.sendHeaders();
        writePiece();
    }

    private void writePiece() {
        Http2Stream stream = connection.handler().connection().stream(streamId);
        if (stream == null || stream.isResetSent()) {
            discard();
        } else if (!stream.isHeadersSent()) {
            // gRPC writes the headers in a task of its own.
            later(this::writePiece);
        } else {
            writePiece(Math.min(unsent.readableBytes(), Math.max(SMALL_PIECE_BYTES, connection.writableBytes(stream))));
        }
    }

    private void writePiece(int wantedBytes) {
        int bytes = buffers.acquire(wantedBytes);
        connection
                .write(streamId, connection.buffer(bytes).writeBytes(unsent, bytes))
                .addListener(done -> written(bytes, done.isSuccess()));
        if (bytes <= SMALL_PIECE_BYTES && connection.handler().connection().numActiveStreams() > FEW_STREAMS) {
            connection.flushSoon();
        } else {
            connection.flush();
        }
    }

    private void written(int bytes, boolean success) {
        buffers.release(bytes);
        pieceWritten(bytes);
        if (!success) {
            discard();
        } else if (unsent.isReadable()) {
            later(this::writePiece);
        } else {
            unsent = Unpooled.EMPTY_BUFFER;
            batchWritten();
        }
    }

    @Override
    protected void finish(Status status) {
        grpc.close(status);
    }

    @Override
    protected void abort() {
        unsent = Unpooled.EMPTY_BUFFER;
        connection.abort(streamId);
        listener.onCancel();
    }

    @Override
    protected void onReady() {
        listener.onReady();
    }
}
