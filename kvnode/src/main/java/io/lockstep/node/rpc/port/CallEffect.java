package io.lockstep.node.rpc.port;

import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.netty.handler.codec.http2.Http2Error;

/**
 * Whether a client may repeat a call that this node has begun to serve, and must end without a complete answer.
 *
 * <p>The client decides that by the code with which the stream is reset. gRPC's usual code, CANCEL, is wrong for every
 * call: etcd's Go client then repeats a write, and ends a watch for good.
 */
enum CallEffect {
    /** REFUSED_STREAM is the only code that all gRPC libraries report as Unavailable, even within a message. */
    REPEATABLE(Http2Error.REFUSED_STREAM),
    /** No client repeats a call after Internal, unless it has numbered the write. */
    MAY_WRITE(Http2Error.INTERNAL_ERROR);

    private final Http2Error resetCode;

    CallEffect(Http2Error resetCode) {
        this.resetCode = resetCode;
    }

    /** All streams only read or renew leases. Range is the only unary read whose answer is often long. */
    static CallEffect of(MethodDescriptor<?, ?> method) {
        boolean repeatable = method.getType() != MethodDescriptor.MethodType.UNARY
                || method.getFullMethodName().equals(KVGrpc.getRangeMethod().getFullMethodName());
        return repeatable ? REPEATABLE : MAY_WRITE;
    }

    Http2Error resetCode() {
        return resetCode;
    }
}
