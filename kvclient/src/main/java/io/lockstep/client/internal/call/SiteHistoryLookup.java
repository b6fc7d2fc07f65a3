package io.lockstep.client.internal.call;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.lockstep.api.WatchResponse;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Fetches the timelines and term ids that a watch response refers to. A client's watches share the call. Thread safe. */
public final class SiteHistoryLookup {
    /** The response may wait behind a watch's events on a thin link. */
    private static final long TIMEOUT_SECONDS = 30;

    private record Lookup(long timeline, long termId, CompletableFuture<Optional<History>> history) {}

    private final EndpointBalancer balancer;
    private final Map<EndpointChannel, Lookup> latest = new ConcurrentHashMap<>();

    SiteHistoryLookup(EndpointBalancer balancer) {
        this.balancer = balancer;
    }

    /**
     * Returns the history of the member that sent the response, without a revision. It is empty if an etcd or a proxy
     * does not serve the call, and fails if another attempt may succeed.
     *
     * @param linearizable rules out that a proxy passes the call to a member which lags behind the watch's member
     */
    public CompletableFuture<Optional<History>> of(
            EndpointChannel channel, WatchResponse response, boolean linearizable) {
        Lookup known = latest.get(channel);
        if (known == null
                || known.timeline == 0 // a wiped cluster begins without ids again
                || known.timeline != response.getTimeline()
                || known.termId != response.getMark()
                || known.history.isCompletedExceptionally()) {
            known = new Lookup(response.getTimeline(), response.getMark(), fetch(channel, linearizable));
            latest.put(channel, known);
        }
        return known.history;
    }

    private CompletableFuture<Optional<History>> fetch(EndpointChannel channel, boolean linearizable) {
        Metadata headers = new Metadata();
        balancer.detachedSites().addTo(headers); // the site may have been detached since the watch was created
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return LatencyProbe.call(
                        () -> channel.channel().newCall(SitesGrpc.getStatusMethod(), options),
                        headers,
                        SiteStatusRequest.newBuilder()
                                .setLinearizable(linearizable)
                                .build())
                .thenApply(reply -> {
                    if (reply.response() != null) {
                        return Optional.of(
                                SiteHistoryRelation.history(reply.response().getRecord(), 0));
                    }
                    AttemptFailure failure = AttemptFailure.of(reply.status(), false, true);
                    balancer.dropsToken(failure.text());
                    if (failure.isFromServer() || failure.retry() != AttemptFailure.Retry.NEVER) {
                        throw reply.status().asRuntimeException();
                    }
                    return Optional.empty();
                });
    }
}
