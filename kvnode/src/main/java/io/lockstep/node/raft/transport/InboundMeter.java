package io.lockstep.node.raft.transport;

import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of one stream as they arrive. gRPC delivers only complete frames, and on a low-bandwidth link a
 * single frame can take longer to arrive than any timeout allows. The meter shows that such a transfer is still making
 * progress.
 */
final class InboundMeter {
    /**
     * The number of bytes that counts as progress. It is more than the pings of one tick, and less than one HTTP/2
     * frame of a large message.
     */
    private static final int MIN_BYTES = 1 << 10;

    private static final Context.Key<InboundMeter> OF_CALL = Context.key("inbound-meter");

    /** Increased by the stream's event loop, reset by the timer. */
    private final AtomicLong bytes = new AtomicLong();

    /** When data last arrived on an accepted stream. Written by its event loop, read by timers. */
    private volatile long arrivedNanos = System.nanoTime();

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** Returns whether data has arrived since the last call. */
    boolean pollProgress() {
        return bytes.getAndSet(0) >= MIN_BYTES;
    }

    /** Returns the tracer that feeds this meter from a stream that this member opens. */
    ClientStreamTracer.Factory clientTracer() {
        return new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long count) {
                        bytes.addAndGet(count);
                    }
                };
            }
        };
    }

    /** Returns the meter of the call that a server with {@link ServerTracers} is starting on this thread. */
    static InboundMeter ofCurrentCall() {
        return OF_CALL.get();
    }

    /** Gives each call of a server its meter. */
    static final class ServerTracers extends ServerStreamTracer.Factory {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            InboundMeter meter = new InboundMeter();
            return new ServerStreamTracer() {
                @Override
                public Context filterContext(Context context) {
                    return context.withValue(OF_CALL, meter);
                }

                @Override
                public void inboundWireSize(long count) {
                    meter.bytes.addAndGet(count);
                    meter.arrivedNanos = System.nanoTime();
                }
            };
        }
    }
}
