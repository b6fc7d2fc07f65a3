package io.lockstep.node.site.source;

import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Ends one unary call when no byte of its response has arrived for too long. It must be among the call's tracers. */
final class SilenceTimeout extends ClientStreamTracer.Factory {
    private static final long CHECK_MILLIS = 100;

    private final long timeoutNanos;

    /** Written by the connection's event loop, read by the timer. */
    private volatile long heardNanos = System.nanoTime();

    SilenceTimeout(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                heardNanos = System.nanoTime();
            }
        };
    }

    /** Makes the call. After too long a silence, the future fails with {@code DEADLINE_EXCEEDED}. */
    <Q, A> CompletableFuture<A> start(ClientCall<Q, A> call, Q request, ScheduledExecutorService timer) {
        CompletableFuture<A> response = UnaryCallFuture.of(call, request);
        Future<?> checks = timer.scheduleWithFixedDelay(
                () -> endIfSilent(call, response), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        response.whenComplete((received, failure) -> checks.cancel(false));
        return response;
    }

    private void endIfSilent(ClientCall<?, ?> call, CompletableFuture<?> response) {
        long silentNanos = System.nanoTime() - heardNanos;
        if (silentNanos > timeoutNanos) {
            String why = "nothing has arrived for " + TimeUnit.NANOSECONDS.toMillis(silentNanos) + " ms";
            response.completeExceptionally(
                    Status.DEADLINE_EXCEEDED.withDescription(why).asRuntimeException());
            call.cancel(why, null);
        }
    }
}
