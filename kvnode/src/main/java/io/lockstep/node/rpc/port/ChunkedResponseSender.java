package io.lockstep.node.rpc.port;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Sends a long answer as a single gRPC message, piece by piece. At most two pieces are in memory, and the next one is
 * read from disk when one has been sent. Runs on the connection's event loop.
 */
final class ChunkedResponseSender {
    private static final int MAX_PIECES = 2;
    private static final int PIECE_BYTES = LargeResponseSpooler.SENDING_BYTES / MAX_PIECES;

    private final GrpcConnection connection;
    private final int stream;
    private final SpilledResponse response;
    private final Consumer<Status> end;
    private int inMemory;
    private boolean over;

    /** @param end receives the call's final status once, unless the answer is cancelled */
    ChunkedResponseSender(GrpcConnection connection, int stream, SpilledResponse response, Consumer<Status> end) {
        this.connection = connection;
        this.stream = stream;
        this.response = response;
        this.end = end;
    }

    /** Starts sending. The response headers must have been written. */
    void start() {
        ByteBuf head =
                connection.buffer(GrpcConnection.PREFIX_BYTES).writeByte(0).writeInt(response.sizeBytes());
        write(head);
        next();
    }

    private void next() {
        while (!over && inMemory < MAX_PIECES) {
            ByteBuf piece = connection.buffer(PIECE_BYTES);
            boolean whole;
            try {
                whole = !fill(piece);
            } catch (RuntimeException e) {
                piece.release();
                end(ErrorMapping.toStatus(e, "a long answer"));
                return;
            }
            if (piece.isReadable()) {
                write(piece);
            } else {
                piece.release();
            }
            if (whole) {
                end(Status.OK);
            }
        }
        connection.flush();
    }

    /** Fills the piece from the answer. Returns false if the answer has ended. */
    private boolean fill(ByteBuf piece) {
        while (piece.isWritable()) {
            ByteBuffer target = piece.nioBuffer(piece.writerIndex(), piece.writableBytes());
            int read = response.read(target);
            if (read < 0) {
                return false;
            }
            piece.writerIndex(piece.writerIndex() + read);
        }
        return true;
    }

    private void write(ByteBuf piece) {
        inMemory++;
        connection.write(stream, piece).addListener(this::written);
    }

    private void written(Future<?> done) {
        inMemory--;
        if (!done.isSuccess()) {
            end(ErrorMapping.of(KvError.CANCELLED));
        } else if (!over) {
            // Continue in a separate task, because the connection is in the middle of a write.
            connection.loop().execute(this::next);
        }
    }

    private void end(Status status) {
        if (cancel()) {
            end.accept(status);
        }
    }

    /** Stops sending and closes the answer. Returns false if sending had already finished or failed. */
    boolean cancel() {
        boolean first = !over;
        over = true;
        response.close();
        return first;
    }
}
