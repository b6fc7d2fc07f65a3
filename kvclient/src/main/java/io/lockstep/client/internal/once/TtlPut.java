package io.lockstep.client.internal.once;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.NumberedWriteRouter;
import io.lockstep.client.internal.call.RpcCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends a put that may have a TTL. etcd would ignore that field, so there the key gets a lease. */
public final class TtlPut {
    private TtlPut() {}

    public static CompletableFuture<PutResponse> send(RpcCaller caller, PutRequest request) {
        if (request.getTtl() == 0) {
            return caller.put(request);
        }
        if (request.getTtl() < 0 || request.getLease() != 0 || request.getIgnoreLease()) {
            throw new IllegalArgumentException("the TTL is " + request.getTtl()
                    + " s; it must be above 0, and a put with a TTL can neither name nor keep a lease");
        }
        return Futures.orElse(
                caller.numbered(KVGrpc.getPutMethod(), request, NumberedWriteRouter.Need.NUMBERS),
                () -> withLease(caller, request));
    }

    private static CompletableFuture<PutResponse> withLease(RpcCaller caller, PutRequest request) {
        return ExpiryTimerLease.grant(caller, Duration.ofSeconds(request.getTtl()))
                .thenCompose(lease -> caller.put(
                                request.toBuilder().clearTtl().setLease(lease).build())
                        .thenApply(
                                response -> response.toBuilder().setLease(lease).build()));
    }
}
