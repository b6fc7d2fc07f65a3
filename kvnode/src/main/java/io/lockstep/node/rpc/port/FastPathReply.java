package io.lockstep.node.rpc.port;

import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers a call on the {@link UnaryFastPath}. The answering thread serialises the response, and the event loop writes
 * it.
 */
final class FastPathReply<R> implements UnaryReply<R> {
    private final MethodDescriptor<?, R> method;
    private final GrpcConnection connection;
    private final Http2Stream stream;

    /** Holds a small serialised response between {@link #send} and {@link #close}. Others are in {@link #large}. */
    private byte @Nullable [] small;

    private @Nullable ByteBuf large;

    /** Event loop only, as is {@link #closed}. */
    private boolean headersSent;

    private boolean closed;

    FastPathReply(MethodDescriptor<?, R> method, GrpcConnection connection, Http2Stream stream) {
        this.method = method;
        this.connection = connection;
        this.stream = stream;
    }

    @Override
    public GrpcConnection connection() {
        return connection;
    }

    @Override
    public int stream() {
        return stream.id();
    }

    @Override
    public void send(R response, int sizeBytes) {
        try (InputStream body = method.streamResponse(response)) {
            if (GrpcConnection.PREFIX_BYTES + sizeBytes <= SmallResponseWriter.MAX_BYTES) {
                small = toArray(body, sizeBytes);
            } else {
                large = toBuffer(body, sizeBytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #send}, for a whole gRPC message. Takes ownership of the buffer. */
    void sendEncoded(ByteBuf message) {
        large = message;
    }

    private static byte[] toArray(InputStream body, int sizeBytes) throws IOException {
        byte[] message = new byte[GrpcConnection.PREFIX_BYTES + sizeBytes];
        ByteBuffer.wrap(message).putInt(1, sizeBytes);
        body.readNBytes(message, GrpcConnection.PREFIX_BYTES, sizeBytes);
        return message;
    }

    private ByteBuf toBuffer(InputStream body, int sizeBytes) throws IOException {
        ByteBuf message = connection.buffer(GrpcConnection.PREFIX_BYTES + sizeBytes);
        try {
            ((Drainable) body)
                    .drainTo(new ByteBufOutputStream(message.writeByte(0).writeInt(sizeBytes)));
            return message.retain();
        } finally {
            message.release();
        }
    }

    @Override
    public void sendHeaders() {
        headersSent = true;
        connection.write(stream.id(), GrpcHeaders.RESPONSE, false);
    }

    @Override
    public void close(Status status, Map<String, String> trailers) {
        // Only a small answer is written at once. An error is written in a later task, after netty has finished reading
        // the request. If it were written now, netty would close the stream too early, and a client that does not read
        // could queue unlimited errors.
        if (small != null && connection.isHere()) {
            write(status, trailers);
        } else {
            connection.loop().execute(() -> write(status, trailers));
        }
    }

    /** Whether the whole answer has been passed to the connection. Event loop only. */
    boolean isClosed() {
        return closed;
    }

    private void write(Status status, Map<String, String> trailers) {
        if (closed || stream.state() == Http2Stream.State.CLOSED || stream.isResetSent()) {
            if (large != null) {
                large.release();
            }
        } else {
            closed = true;
            writeOpen(status, trailers);
            connection.flushSoon();
        }
        small = null;
        large = null;
    }

    private void writeOpen(Status status, Map<String, String> trailers) {
        if (small != null) {
            connection.writeSmall(stream, small, GrpcHeaders.trailers(status, trailers));
            return;
        }
        if (large != null) {
            sendHeaders();
            connection.writeLarge(stream.id(), large);
        }
        connection.write(
                stream.id(),
                headersSent ? GrpcHeaders.trailers(status, trailers) : GrpcHeaders.trailersOnly(status, trailers),
                true);
    }
}
