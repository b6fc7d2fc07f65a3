package io.lockstep.node.site.source;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes that calls receive, as measured on the wire. */
final class ReceivedBytesCounter extends ClientStreamTracer.Factory {
    private final LongAdder count;

    ReceivedBytesCounter(LongAdder count) {
        this.count = count;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                count.add(bytes);
            }
        };
    }
}
