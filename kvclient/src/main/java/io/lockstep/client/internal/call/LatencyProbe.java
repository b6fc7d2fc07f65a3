package io.lockstep.client.internal.call;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures an endpoint's round-trip time in the background, with a stale count of one key. At most one probe per
 * endpoint is in flight.
 */
final class LatencyProbe {
    static final RangeRequest REQUEST = RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .setSerializable(true)
            .build();
    private static final long TIMEOUT_SECONDS = 1;

    record Reply<A>(Status status, @Nullable A response) {}

    private LatencyProbe() {}

    /** @param read a request of the user. The probe counts one of its keys, because a member logs each denied call */
    static void send(EndpointChannel channel, Object read) {
        RangeRequest probe = REQUEST.toBuilder().setKey(keyOf(read)).build();
        RequestSentTracer sentTracer = new RequestSentTracer();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .withStreamTracerFactory(sentTracer);
        call(() -> channel.channel().newCall(KVGrpc.getRangeMethod(), options), new Metadata(), probe)
                .thenAccept(reply -> measured(channel, sentTracer, reply));
    }

    private static ByteString keyOf(Object read) {
        return switch (read) {
            case RangeRequest range when !range.getKey().isEmpty() -> range.getKey();
            case TxnRequest txn
            when txn.getCompareCount() > 0 -> txn.getCompare(0).getKey();
            case TxnRequest txn
            when txn.getSuccessCount() > 0 -> keyOf(txn.getSuccess(0).getRequestRange());
            default -> REQUEST.getKey();
        };
    }

    private static void measured(EndpointChannel channel, RequestSentTracer sentTracer, Reply<RangeResponse> reply) {
        Status status = reply.status();
        RangeResponse response = reply.response();
        long now = System.nanoTime();
        boolean reached =
                AttemptFailure.of(status, false, sentTracer.isSet()).evidence() == AttemptFailure.Evidence.SERVER;
        if (status.isOk() || (reached && !DetachedSiteGuard.isRefusal(String.valueOf(status.getDescription())))) {
            // An error response measures the round trip just as well as a successful one.
            channel.latency().answered(sentTracer.nanosUntil(now), response == null ? null : response.getHeader(), now);
        } else {
            channel.latency().failed(now);
        }
    }

    /** Sends one request, and returns only its status. The future never fails. */
    static <Q, A> CompletableFuture<Status> status(Supplier<ClientCall<Q, A>> newCall, Metadata headers, Q request) {
        return call(newCall, headers, request).thenApply(Reply::status);
    }

    static <Q, A> CompletableFuture<Reply<A>> call(Supplier<ClientCall<Q, A>> newCall, Metadata headers, Q request) {
        CompletableFuture<Reply<A>> ended = new CompletableFuture<>();
        try {
            ClientCall<Q, A> call = newCall.get();
            call.start(
                    new ClientCall.Listener<A>() {
                        private @Nullable A response;

                        @Override
                        public void onMessage(A message) {
                            response = message;
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(new Reply<>(status, response));
                        }
                    },
                    headers);
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
        } catch (RuntimeException ofAnInterceptor) {
            ended.complete(new Reply<>(
                    Status.UNAVAILABLE.withDescription(AttemptFailure.NOT_SENT).withCause(ofAnInterceptor), null));
        }
        return ended;
    }
}
