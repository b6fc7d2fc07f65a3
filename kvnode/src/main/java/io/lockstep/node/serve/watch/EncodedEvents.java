package io.lockstep.node.serve.watch;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The serialized events of one watch response. All connections that send these events share the same bytes. Any thread
 * may read the bytes, but no thread may modify them.
 */
public final class EncodedEvents {
    private final byte[] protobuf;
    private final long revision;
    /** Guarded by this, since any thread of the read pool may be the first to print. */
    private byte @Nullable [] json;

    EncodedEvents(byte[] protobuf, long revision) {
        this.protobuf = protobuf;
        this.revision = revision;
    }

    /** Returns the revision of the first event. */
    public long revision() {
        return revision;
    }

    /**
     * Returns a serialized response that contains only the events. Appending these bytes to another serialized response
     * adds the events to that response.
     */
    public byte[] protobuf() {
        return protobuf;
    }

    /** Returns the events as JSON. The first caller converts {@link #protobuf}, and the others wait for it. */
    public synchronized byte[] json(UnaryOperator<byte[]> print) {
        if (json == null) {
            json = print.apply(protobuf);
        }
        return json;
    }
}
