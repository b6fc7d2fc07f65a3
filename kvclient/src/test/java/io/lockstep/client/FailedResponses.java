package io.lockstep.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;

/** Replaces the responses to the first calls of one method with a failure. The calls have happened all the same. */
final class FailedResponses implements ClientInterceptor {
    /** Negative once a call has got its real response. */
    final AtomicInteger left;

    private final MethodDescriptor<?, ?> failing;
    private final Status failure;

    FailedResponses(MethodDescriptor<?, ?> failing, Status failure, int count) {
        this.failing = failing;
        this.failure = failure;
        this.left = new AtomicInteger(count);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (!method.equals(failing) || left.getAndDecrement() <= 0) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(failure, trailers);
                            }
                        },
                        headers);
            }
        };
    }
}
