package io.lockstep.node.site.source;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Turns the response to a unary gRPC call into a future. */
final class UnaryCallFuture<A> implements StreamObserver<A> {
    private final CompletableFuture<A> response = new CompletableFuture<>();
    private @Nullable A received;

    private UnaryCallFuture() {}

    /** @return fails with {@link io.grpc.StatusRuntimeException}; completes on the connection's event loop */
    static <Q, A> CompletableFuture<A> of(ClientCall<Q, A> call, Q request) {
        UnaryCallFuture<A> observer = new UnaryCallFuture<>();
        ClientCalls.asyncUnaryCall(call, request, observer);
        return observer.response;
    }

    @Override
    public void onNext(A value) {
        received = value;
    }

    @Override
    public void onError(Throwable failure) {
        response.completeExceptionally(Status.fromThrowable(failure).asRuntimeException());
    }

    @Override
    public void onCompleted() {
        A value = received;
        if (value == null) {
            response.completeExceptionally(
                    Status.INTERNAL.withDescription("no answer").asRuntimeException());
        } else {
            response.complete(value);
        }
    }
}
