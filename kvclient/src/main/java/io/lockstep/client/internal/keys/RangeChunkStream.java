package io.lockstep.client.internal.keys;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RangeStreamResponse;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One RangeStream call, read by a blocking thread. The server sends only as fast as that thread takes the chunks.
 * Errors just end the stream: {@link ChunkedRangeScan} then reads the missing keys with an ordinary call, which reports
 * errors.
 */
final class RangeChunkStream extends ClientCall.Listener<RangeStreamResponse> implements AutoCloseable {
    private static final int CHUNKS_AHEAD = 2;
    private static final CallOptions OPTIONS = CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);

    private final EndpointBalancer balancer;
    private final Duration timeout;

    /** Passes chunks from the event loop to the reading thread. An empty element marks the end. */
    private final BlockingQueue<Optional<RangeResponse>> arrived = new ArrayBlockingQueue<>(CHUNKS_AHEAD + 1);

    private final Runnable cancel = this::cancel;

    /** Written by the reading thread, and also read by the thread that closes the client. */
    private volatile @Nullable ClientCall<RangeRequest, RangeStreamResponse> call;

    /**
     * @param timeout how long to wait for each chunk
     */
    RangeChunkStream(EndpointBalancer balancer, Duration timeout) {
        this.balancer = balancer;
        this.timeout = timeout;
    }

    void start(EndpointChannel channel, RangeRequest request) {
        try {
            ClientCall<RangeRequest, RangeStreamResponse> own =
                    channel.channel().newCall(KVGrpc.getRangeStreamMethod(), OPTIONS);
            own.start(this, new Metadata());
            own.request(CHUNKS_AHEAD);
            own.sendMessage(request);
            own.halfClose();
            call = own;
            balancer.register(cancel);
        } catch (RuntimeException ofAnInterceptor) {
            // A user's interceptor has thrown. The stream stays empty.
        }
    }

    /**
     * Returns the next chunk, or null at the end, after a failure, or if no chunk arrives in time.
     *
     * @throws CancellationException if the thread is interrupted; its flag is kept
     */
    @Nullable
    RangeResponse next() {
        ClientCall<RangeRequest, RangeStreamResponse> own = call;
        if (own == null) {
            return null;
        }
        try {
            Optional<RangeResponse> chunk = arrived.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (chunk == null || chunk.isEmpty()) {
                return null;
            }
            own.request(1);
            return chunk.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }

    @Override
    public void onMessage(RangeStreamResponse message) {
        arrived.add(Optional.of(message.getRangeResponse()));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        arrived.add(Optional.empty());
    }

    private void cancel() {
        ClientCall<RangeRequest, RangeStreamResponse> own = call;
        if (own != null) {
            own.cancel("the list is no longer read", null);
        }
    }

    @Override
    public void close() {
        balancer.unregister(cancel);
        cancel();
    }
}
