package io.lockstep.node.rpc.http.page;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SourceLink;
import io.lockstep.proto.timeline.TimelineLists;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves {@code /site/leader} and {@code /site/standby} for load balancers. Each answers 200 only at a site in that
 * role.
 */
final class SiteRoleEndpoints {
    private final NodeServices services;

    SiteRoleEndpoints(NodeServices services) {
        this.services = services;
    }

    /** Returns why the site's role keeps this member from serving clients; empty if it does not. */
    static String obstacle(NodeServices services) {
        SiteRecord record = services.status().site();
        if (record.getRole() == Role.SUPERSEDED) {
            return "another site has taken over: " + SiteRefusal.addresses(record);
        }
        if (services.sites().isFenced()) {
            return "a standby has not confirmed this site within --site-lease";
        }
        return record.getRole() == Role.FOLLOWS && (record.getCopyFirst() || isEmpty(services, record))
                ? "this standby has no copy of its source yet"
                : services.sites().keyRefusal(record).map(Throwable::getMessage).orElse("");
    }

    /**
     * Whether this standby rejects its source's changes. The standby then needs an operator, but still reports that it
     * is ready, because it may have the last good copy of the data.
     */
    static CompletableFuture<Boolean> refusesSource(NodeServices services) {
        return services.status().site().getRole() == Role.FOLLOWS
                ? services.sites().linkOfLeader().thenApply(SourceLink::getRefusesSource)
                : CompletableFuture.completedFuture(false);
    }

    private static boolean isEmpty(NodeServices services, SiteRecord record) {
        try (ReadView view = services.views().acquire()) {
            return view.revision() <= TimelineLists.EMPTY
                    && (record.getCopiedRevision() > 0
                            || services.sites().status().getLink().getNewestRevision() > TimelineLists.EMPTY);
        }
    }

    /**
     * Answers {@code /site/leader}. It makes a linearizable read, which succeeds only if this site has a majority and
     * knows that no other site has taken over.
     */
    CompletableFuture<HttpEndpointResponse> leader(BufferedHttpRequest request, RpcCall call) {
        return inRole(
                Role.LEADS,
                () -> services.sites().confirmRead(services.readGate().await(call.deadlineNanos())));
    }

    /**
     * Answers {@code /site/standby}. It does not ask the source, because a standby serves stale reads even while its
     * source is down.
     */
    CompletableFuture<HttpEndpointResponse> standby(BufferedHttpRequest request, RpcCall call) {
        return inRole(Role.FOLLOWS, () -> services.readGate().awaitCluster(call.deadlineNanos()));
    }

    private CompletableFuture<HttpEndpointResponse> inRole(Role role, Supplier<CompletableFuture<?>> read) {
        String known = services.status().isCatchingUp() ? KvError.CATCHING_UP.text() : whyNot(role);
        if (!known.isEmpty()) {
            return CompletableFuture.completedFuture(response(known));
        }
        return read.get()
                .handle((open, failure) -> response(
                        failure == null
                                ? whyNot(role)
                                : String.valueOf(ErrorMapping.toStatus(failure, "health check")
                                        .getDescription())));
    }

    private String whyNot(Role role) {
        SiteRecord record = services.status().site();
        if (record.getRole() == role || record.getRole() == Role.SUPERSEDED) {
            return obstacle(services);
        }
        return role == Role.LEADS ? "this site follows " + SiteRefusal.addresses(record) : "this site leads";
    }

    private static HttpEndpointResponse response(String whyNot) {
        return whyNot.isEmpty()
                ? HttpEndpointResponse.text(HttpResponseStatus.OK, "ok\n")
                : HttpEndpointResponse.text(HttpResponseStatus.SERVICE_UNAVAILABLE, whyNot + "\n");
    }
}
