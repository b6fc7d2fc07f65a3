package io.lockstep.node.rpc.response;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The result of a read that is not a protobuf message, but becomes a response of about this size. */
public interface SizedResponse {
    int sizeBytes();

    /** Returns the serialised size of a read's result, or 0 if the result is no response. */
    static int sizeOf(@Nullable Object result) {
        if (result instanceof SizedResponse sized) {
            return sized.sizeBytes();
        }
        if (result instanceof ByteBuf serialised) {
            return serialised.readableBytes();
        }
        return result instanceof Message message ? message.getSerializedSize() : 0;
    }
}
