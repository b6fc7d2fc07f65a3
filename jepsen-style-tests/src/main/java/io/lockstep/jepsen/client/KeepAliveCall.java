package io.lockstep.jepsen.client;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One keep-alive of a lease, on a stream of its own. */
public final class KeepAliveCall {
    private KeepAliveCall() {}

    /** Blocks for the response. Returns the TTL in seconds, 0 if the lease has ended, or empty if the call failed. */
    public static Optional<Long> send(Channel member, long lease, long timeoutMillis) {
        CompletableFuture<Long> ttl = new CompletableFuture<>();
        Context.CancellableContext call = Context.current().withCancellation();
        call.run(() -> LeaseGrpc.newStub(member)
                .leaseKeepAlive(new FirstResponse(ttl))
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
        try {
            return Optional.of(ttl.get(timeoutMillis, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            call.cancel(null);
        }
    }

    private record FirstResponse(CompletableFuture<Long> ttl) implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            ttl.complete(response.getTTL());
        }

        @Override
        public void onError(@Nullable Throwable failure) {
            ttl.completeExceptionally(
                    failure != null ? failure : new IllegalStateException("the stream ended without a reason"));
        }

        @Override
        public void onCompleted() {
            ttl.completeExceptionally(new IllegalStateException("the stream ended without an answer"));
        }
    }
}
