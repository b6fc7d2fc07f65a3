package io.lockstep.client.internal.call;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.ConnectionState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether an endpoint can serve a linearizable read. The probe needs no credentials: servers check for a leader
 * before they check permissions, so an auth error also proves that there is a leader.
 */
public final class LeaderProbe {
    private static final long TIMEOUT_MILLIS = 1500;
    private static final RangeRequest REQUEST =
            LatencyProbe.REQUEST.toBuilder().setSerializable(false).build();

    private LeaderProbe() {}

    /** Sends the probe. The future completes on the event loop, and never fails. */
    public static CompletableFuture<ConnectionState> send(EndpointBalancer balancer, EndpointChannel channel) {
        RequestSentTracer sentTracer = new RequestSentTracer();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .withStreamTracerFactory(sentTracer);
        Metadata headers = new Metadata();
        headers.put(CallAttempt.HAS_LEADER, "true");
        return LatencyProbe.status(() -> channel.channel().newCall(KVGrpc.getRangeMethod(), options), headers, REQUEST)
                .thenApply(status -> {
                    balancer.dropsToken(status.getDescription()); // or etcd logs the invalid token at each probe
                    return status.isOk()
                            ? ConnectionState.CONNECTED
                            : judge(AttemptFailure.of(status, false, sentTracer.isSet()));
                });
    }

    private static ConnectionState judge(AttemptFailure failure) {
        if (failure.evidence() != AttemptFailure.Evidence.SERVER) {
            return ConnectionState.DISCONNECTED;
        }
        boolean unavailable =
                failure.code() == Status.Code.UNAVAILABLE || failure.retry() == AttemptFailure.Retry.NEXT_ENDPOINT;
        return unavailable ? ConnectionState.NO_LEADER : ConnectionState.CONNECTED;
    }
}
