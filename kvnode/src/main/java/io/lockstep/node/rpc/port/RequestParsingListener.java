package io.lockstep.node.rpc.port;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;

/**
 * Parses the requests of a call in place of gRPC. If a request is malformed, or too large once it is decompressed, gRPC
 * would log a stack trace and answer UNKNOWN. Here the call ends with the parser's status.
 */
abstract class RequestParsingListener<Q> extends ServerCall.Listener<InputStream> {
    private static final MethodDescriptor.Marshaller<InputStream> UNPARSED = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private final MethodDescriptor<Q, ?> method;

    RequestParsingListener(MethodDescriptor<Q, ?> method) {
        this.method = method;
    }

    /** Returns the method as gRPC must know it. gRPC closes each request's stream after {@link #onMessage}. */
    static <R> MethodDescriptor<InputStream, R> unparsed(MethodDescriptor<?, R> method) {
        return method.toBuilder(UNPARSED, method.getResponseMarshaller()).build();
    }

    @Override
    public final void onMessage(InputStream message) {
        Q request;
        try {
            request = method.parseRequest(message);
        } catch (StatusRuntimeException unreadable) {
            onUnreadable(unreadable.getStatus());
            return;
        }
        onRequest(request);
    }

    abstract void onRequest(Q request);

    abstract void onUnreadable(Status status);
}
