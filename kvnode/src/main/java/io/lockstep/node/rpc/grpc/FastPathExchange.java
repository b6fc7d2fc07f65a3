package io.lockstep.node.rpc.grpc;

import io.grpc.Drainable;
import io.grpc.Status;
import io.lockstep.node.rpc.call.Call;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.call.Pieces;
import io.lockstep.node.rpc.call.ResponseRun;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A unary call on the {@link UnaryFastPath}, whose response is written straight to its HTTP/2 stream. */
final class FastPathExchange implements Exchange, GrpcConnection.StreamOwner {
    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final Calls.Method method;

    /** Cleared once it is read, because the metadata may be large. */
    private @Nullable Head head;

    private @Nullable Call call;

    FastPathExchange(GrpcConnection connection, int stream, Calls.Method method, Head head) {
        this.connection = connection;
        this.stream = Objects.requireNonNull(connection.stream(stream));
        this.method = method;
        this.head = head;
    }

    Call open(Calls calls) {
        call = calls.newCall(method, this);
        connection.setOwner(stream.id(), this);
        return call;
    }

    @Override
    public Head head() {
        Head once = Objects.requireNonNull(head);
        head = null;
        return once;
    }

    @Override
    public Encoding encoding() {
        return Encoding.PROTOBUF;
    }

    @Override
    public EventExecutor loop() {
        return connection.loop();
    }

    @Override
    public void request(int count) {
        // The only request has arrived.
    }

    @Override
    public ByteBufAllocator buffers() {
        return connection.channel().alloc();
    }

    @Override
    public Object prepare(Object result) {
        int bytes = SizedResponse.sizeOf(result);
        if (GrpcConnection.PREFIX_BYTES + bytes <= SmallResponseWriter.MAX_BYTES) {
            return result;
        }
        ByteBuf message = connection.buffer(bytes);
        try (InputStream body = method.descriptor().streamResponse(result)) {
            ((Drainable) body).drainTo(new ByteBufOutputStream(message));
            return message.retain();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            message.release();
        }
    }

    @Override
    public void respond(Object response, Map<String, String> trailers) {
        int bytes = SizedResponse.sizeOf(response);
        Objects.requireNonNull(call).onSending(bytes);
        if (!isOpen()) {
            ReferenceCountUtil.release(response);
        } else if (response instanceof ByteBuf serialised) {
            connection.write(stream.id(), GrpcHeaders.RESPONSE, false);
            connection.write(
                    stream.id(),
                    connection.buffer(GrpcConnection.PREFIX_BYTES).writeByte(0).writeInt(bytes),
                    false);
            connection.writeLarge(stream.id(), serialised);
            connection.write(stream.id(), GrpcHeaders.trailers(Status.OK, trailers), true);
        } else {
            connection.writeSmall(stream, toArray(response, bytes), GrpcHeaders.trailers(Status.OK, trailers));
        }
        connection.flushSoon();
    }

    private byte[] toArray(Object response, int sizeBytes) {
        byte[] message = new byte[GrpcConnection.PREFIX_BYTES + sizeBytes];
        ByteBuffer.wrap(message).putInt(1, sizeBytes);
        try (InputStream body = method.descriptor().streamResponse(response)) {
            body.readNBytes(message, GrpcConnection.PREFIX_BYTES, sizeBytes);
            return message;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isOpen() {
        return stream.state() != Http2Stream.State.CLOSED && !stream.isResetSent();
    }

    @Override
    public Pieces pieces(SpilledResponse file, Map<String, String> trailers) {
        connection.write(stream.id(), GrpcHeaders.RESPONSE, false);
        return new GrpcPieces(connection, stream.id(), file);
    }

    @Override
    public Pieces pieces(List<ResponseRun> batch) {
        throw new IllegalStateException("no stream takes the fast path");
    }

    /**
     * Writes in a later task, after netty has finished reading the request. Otherwise netty would close the stream too early,
     * and a client that does not read could queue unlimited errors.
     */
    @Override
    public void end(Status status, Map<String, String> trailers) {
        loop().execute(() -> {
            if (isOpen()) {
                connection.write(
                        stream.id(),
                        stream.isHeadersSent()
                                ? GrpcHeaders.trailers(status, trailers)
                                : GrpcHeaders.trailersOnly(status, trailers),
                        true);
                connection.flushSoon();
            }
        });
    }

    @Override
    public void abort(Abort how) {
        connection.abort(stream.id(), how);
    }

    @Override
    public void closeIfBlocked() {
        connection.closeIfBlocked();
    }

    @Override
    public long sentProgress() {
        return connection.sentProgress();
    }

    @Override
    public void onClosed() {
        Objects.requireNonNull(call).onClosed();
    }
}
