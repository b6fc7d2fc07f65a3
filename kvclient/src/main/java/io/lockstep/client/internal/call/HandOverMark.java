package io.lockstep.client.internal.call;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether an attempt was handed to a live connection. Before that, nothing can have been sent. After it, the
 * request may have been sent, whatever the attempt's status says: bytes that are in a socket's buffer when a call
 * reaches its deadline are still sent. So the mark is set when grpc creates the stream on a connection, and not when
 * the headers leave.
 *
 * <p>Set on the event loop or by the caller of the attempt, read on the event loop when the attempt ends.
 */
final class HandOverMark extends ClientStreamTracer.Factory {
    private volatile boolean handedOver;

    /** When the attempt was made; once it is handed over, the time of that. */
    private volatile long atNanos = System.nanoTime();

    boolean isSet() {
        return handedOver;
    }

    /** How long it has been in flight, without the time to connect. */
    long nanosUntil(long nowNanos) {
        return nowNanos - atNanos;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata sent) {
                atNanos = System.nanoTime();
                handedOver = true;
            }
        };
    }
}
