package io.lockstep.node.rpc.grpc;

import io.lockstep.node.rpc.call.Pieces;
import io.lockstep.node.rpc.call.ResponseRun;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes gRPC messages straight to their HTTP/2 stream, a piece at a time. gRPC would copy each whole message into network
 * buffers, which a file may not fit into, and which would hold shared events once for every watcher.
 */
final class GrpcPieces implements Pieces {
    /** The piece that waits for a client that accepts nothing now. */
    private static final int SMALL_PIECE_BYTES = 512;

    /** With more streams on a connection, their small pieces share a flush. */
    private static final int FEW_STREAMS = 4;

    private final GrpcConnection connection;
    private final int streamId;
    private final Iterator<ResponseRun.Response> responses;

    /** The rest of the current message is in these three, in this order. */
    private ByteBuffer head = ByteBuffer.allocate(0);

    private ByteBuffer events = head;
    private @Nullable SpilledResponse file;

    /** An upper bound of what is left, which is exact for a file. */
    private long leftBytes;

    GrpcPieces(GrpcConnection connection, int streamId, List<ResponseRun> batch) {
        this.connection = connection;
        this.streamId = streamId;
        responses = ResponseRun.responsesOf(batch);
        for (ResponseRun run : batch) {
            leftBytes += run.maxBytes(GrpcConnection.PREFIX_BYTES);
        }
    }

    GrpcPieces(GrpcConnection connection, int streamId, SpilledResponse file) {
        this(connection, streamId, List.of());
        this.file = file;
        head = prefixed(new byte[0], file.sizeBytes());
        leftBytes = (long) GrpcConnection.PREFIX_BYTES + file.sizeBytes();
    }

    private static ByteBuffer prefixed(byte[] start, int moreBytes) {
        return ByteBuffer.allocate(GrpcConnection.PREFIX_BYTES + start.length)
                .put((byte) 0)
                .putInt(start.length + moreBytes)
                .put(start)
                .flip();
    }

    @Override
    public boolean hasMore() {
        return isWithinMessage() || responses.hasNext();
    }

    private boolean isWithinMessage() {
        return head.hasRemaining() || events.hasRemaining() || (file != null && leftBytes > 0);
    }

    /** A file's memory is reserved, so its piece need not shrink to what the client accepts now. */
    @Override
    public int wantedBytes() {
        Http2Stream stream = connection.stream(streamId);
        int allowedBytes = file != null || stream == null ? Integer.MAX_VALUE : connection.writableBytes(stream);
        return (int) Math.min(leftBytes, Math.max(SMALL_PIECE_BYTES, allowedBytes));
    }

    @Override
    public Future<?> write(int maxBytes) {
        Http2Stream stream = connection.stream(streamId);
        if (stream == null || stream.isResetSent()) {
            return connection.loop().newFailedFuture(new ClosedChannelException());
        }
        if (!stream.isHeadersSent()) {
            return connection.loop().newSucceededFuture(null); // gRPC writes the headers in a task of its own
        }
        Future<?> written = connection.write(streamId, nextPiece(maxBytes), false);
        if (maxBytes <= SMALL_PIECE_BYTES && connection.handler().connection().numActiveStreams() > FEW_STREAMS) {
            connection.flushSoon();
        } else {
            connection.flush();
        }
        return written;
    }

    private ByteBuf nextPiece(int maxBytes) {
        ByteBuf piece = connection.buffer(maxBytes);
        try {
            while (piece.isWritable() && hasMore()) {
                leftBytes -= copyNext(piece);
            }
            return piece.retain();
        } finally {
            piece.release();
        }
    }

    private int copyNext(ByteBuf piece) {
        if (!isWithinMessage()) {
            ResponseRun.Response next = responses.next();
            events = ByteBuffer.wrap(
                    next.events() == null ? new byte[0] : next.events().protobuf());
            head = prefixed(next.head().toByteArray(), events.remaining());
        }
        ByteBuffer from = head.hasRemaining() ? head : events;
        if (file != null && !from.hasRemaining()) {
            int bytes = file.read(piece.nioBuffer(piece.writerIndex(), piece.writableBytes()));
            piece.writerIndex(piece.writerIndex() + bytes);
            return bytes;
        }
        int bytes = Math.min(from.remaining(), piece.writableBytes());
        piece.writeBytes(from.array(), from.arrayOffset() + from.position(), bytes);
        from.position(from.position() + bytes);
        return bytes;
    }
}
