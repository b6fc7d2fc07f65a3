package io.lockstep.client.internal.site;

import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The calls to one site that a switch or a promotion needs. The futures complete on the event loop.
 *
 * @param form converts a status message. It is passed in because the API package must not expose these messages
 * @param wire converts a site to its message
 */
public record SiteRoleCalls(
        RpcCaller caller,
        Function<SiteStatusResponse, SiteStatus> form,
        Function<Site, io.lockstep.proto.site.Site> wire) {
    private static final SiteStatusRequest CURRENT = SiteStatusRequest.newBuilder()
            .setLinearizable(true)
            .setLinkOfLeader(true)
            .build();

    /** Returns the status as the member that answers knows it. */
    public CompletableFuture<SiteStatus> status() {
        return caller.localRead(SitesGrpc.getStatusMethod(), SiteStatusRequest.getDefaultInstance())
                .thenApply(form);
    }

    /** Returns the site's status linearizably, including the state of its leader's link to the source. */
    public CompletableFuture<SiteStatusResponse> current() {
        return caller.localRead(SitesGrpc.getStatusMethod(), CURRENT);
    }

    public CompletableFuture<LeadSiteResponse> lead(LeadSiteRequest request) {
        return caller.write(SitesGrpc.getLeadMethod(), request);
    }
}
