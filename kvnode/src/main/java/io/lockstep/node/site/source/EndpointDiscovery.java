package io.lockstep.node.site.source;

import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListRequest;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Keeps up with the addresses of another site's members, as {@link EndpointRules} decides. It reads etcd's member list,
 * so that site may run any release, or etcd. Only one thread may call it at a time.
 */
public final class EndpointDiscovery {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A member that lags would list addresses that were given up. */
    private static final MemberListRequest LIST =
            MemberListRequest.newBuilder().setLinearizable(true).build();

    private static final Duration TIMEOUT = SourceClient.RESPONSE_TIMEOUT;

    private final SiteAccess access;
    private final EventLoops loops;

    /** The newest round. It never fails. */
    private CompletableFuture<Result> round =
            CompletableFuture.completedFuture(new Result(Site.getDefaultInstance(), List.of(), Set.of()));

    private long startedNanos = System.nanoTime() - EVERY_NANOS;

    /** @param ofMembers the endpoints that members advertise, or once did */
    private record Result(Site known, List<String> endpoints, Set<String> ofMembers) {}

    public EndpointDiscovery(SiteAccess access, EventLoops loops) {
        this.access = access;
        this.loops = loops;
    }

    /**
     * Returns the endpoints that the site should have in this site's record, and starts the next round if it is due. It
     * does not wait for that round, because an address that is silent must not delay replication.
     *
     * @param known the site as it is recorded. Its cluster id must belong to a site whose changes this one accepts,
     *     because the addresses that this cluster names get this node's credentials
     */
    public List<String> refresh(SourceClient client, Site known) {
        Result last = round.getNow(null);
        if (last != null && last.known().equals(known) && !last.endpoints().equals(SiteEndpoints.current(known))) {
            // If the caller fails to record the result, the next round finds it again.
            round = CompletableFuture.completedFuture(unchanged(known, last.ofMembers()));
            return last.endpoints();
        }
        if (last != null && System.nanoTime() - startedNanos >= EVERY_NANOS) {
            startedNanos = System.nanoTime();
            round = start(client, known, last);
        }
        return SiteEndpoints.current(known);
    }

    private static Result unchanged(Site known, Set<String> ofMembers) {
        return new Result(known, SiteEndpoints.current(known), ofMembers);
    }

    private CompletableFuture<Result> start(SourceClient client, Site known, Result last) {
        Set<String> ofMembers = new HashSet<>(known.getCurrentEndpointsList());
        known.getEndpointsList().forEach(ofMembers::remove);
        if (last.known().getClusterId() == known.getClusterId()) {
            ofMembers.addAll(last.ofMembers());
        }
        return members(client, known)
                .thenCompose(members ->
                        check(known, new EndpointRules(SiteEndpoints.current(known), ofMembers, members, access)))
                .exceptionally(failure -> unchanged(known, ofMembers));
    }

    private CompletableFuture<Result> check(Site known, EndpointRules rules) {
        Map<String, CompletableFuture<Boolean>> checks = new HashMap<>();
        rules.toCheck().forEach(endpoint -> checks.put(endpoint, respondsAt(endpoint, known)));
        return CompletableFuture.allOf(checks.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    checks.values().removeIf(responds -> !responds.join());
                    Set<String> ofMembers = new HashSet<>(rules.ofMembers());
                    ofMembers.addAll(checks.keySet());
                    return new Result(known, rules.next(checks::containsKey), ofMembers);
                });
    }

    private CompletableFuture<Boolean> respondsAt(String endpoint, Site known) {
        SourceClient client = new SourceClient(List.of(endpoint), access, loops, new LongAdder());
        return members(client, known).handle((members, failure) -> {
            client.close();
            return failure == null;
        });
    }

    /** Fails unless the known cluster responds. */
    private static CompletableFuture<List<Member>> members(SourceClient client, Site known) {
        return client.call(ClusterGrpc.getMemberListMethod(), LIST, TIMEOUT)
                .thenCompose(list -> list.getHeader().getClusterId() == known.getClusterId()
                        ? CompletableFuture.completedFuture(list.getMembersList())
                        : CompletableFuture.failedFuture(new IllegalStateException("another cluster has responded")));
    }
}
