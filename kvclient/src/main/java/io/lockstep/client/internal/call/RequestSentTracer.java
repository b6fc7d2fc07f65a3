package io.lockstep.client.internal.call;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether an attempt may have been sent, because it was handed to a live connection. Before the hand-over,
 * nothing can have been sent. After it, the request may have been sent, whatever the attempt's status says: bytes that
 * are in a socket's buffer when a call reaches its deadline are still sent. So the flag is set when gRPC creates the
 * stream on a connection, and not when the headers leave.
 *
 * <p>Set by the event loop or the thread that starts the attempt; read on the event loop.
 */
final class RequestSentTracer extends ClientStreamTracer.Factory {
    private volatile boolean handedOver;

    /** The time of the hand-over or, until then, of the attempt's creation. */
    private volatile long atNanos = System.nanoTime();

    private volatile boolean responseBegun;

    private volatile boolean progress;

    /** Whether bytes of the response have arrived since the previous call of this method. */
    boolean takeProgress() {
        if (!progress) {
            return false;
        }
        progress = false;
        return true;
    }

    /** Whether a part of the response's message has arrived. */
    boolean hasResponseBegun() {
        return responseBegun;
    }

    boolean isSet() {
        return handedOver;
    }

    /** Returns how long the attempt has been in flight, excluding the time to connect. */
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

            @Override
            public void inboundWireSize(long bytes) {
                responseBegun = true;
                progress = true;
            }
        };
    }
}
