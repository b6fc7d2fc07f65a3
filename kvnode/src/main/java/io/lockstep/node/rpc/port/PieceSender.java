package io.lockstep.node.rpc.port;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.mvcc.LongAnswer;
import io.lockstep.node.rpc.ErrorMapping;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Sends a long answer as the one message of its call, in pieces of which a few are in memory: the next one is read once the client has taken one.
 * On the event loop of the connection.
 */
final class PieceSender {
    private static final int PIECE_BYTES = 256 << 10;
    private static final int MAX_PIECES = 2;

    /** Of one answer, in memory. */
    static final int MAX_BYTES = MAX_PIECES * PIECE_BYTES;

    private final GrpcConnection connection;
    private final int stream;
    private final LongAnswer answer;
    private final Consumer<Status> end;
    private int inMemory;
    private boolean over;

    /** @param end told once, unless the answer is cancelled: how the call ends */
    PieceSender(GrpcConnection connection, int stream, LongAnswer answer, Consumer<Status> end) {
        this.connection = connection;
        this.stream = stream;
        this.answer = answer;
        this.end = end;
    }

    /** Once the headers are on their way. */
    void start() {
        ByteBuf head =
                connection.buffer(GrpcConnection.PREFIX_BYTES).writeByte(0).writeInt(answer.sizeBytes());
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

    /** @return false: that was the last one */
    private boolean fill(ByteBuf piece) {
        while (piece.isWritable()) {
            ByteBuffer target = piece.nioBuffer(piece.writerIndex(), piece.writableBytes());
            int read = answer.read(target);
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
            // Not from here, where the connection is in the middle of a write.
            connection.loop().execute(this::next);
        }
    }

    private void end(Status status) {
        if (cancel()) {
            end.accept(status);
        }
    }

    /** @return false: all was handed over, or it had failed */
    boolean cancel() {
        boolean first = !over;
        over = true;
        answer.close();
        return first;
    }
}
