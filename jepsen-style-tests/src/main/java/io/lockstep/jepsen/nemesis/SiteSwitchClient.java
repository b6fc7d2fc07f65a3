package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.SitesGrpc.SitesBlockingStub;
import io.lockstep.proto.site.YieldSiteRequest;
import java.util.function.Function;

/**
 * The single steps of a switch between sites, and the full record of a site. The Java client offers neither, but
 * faults have to stop a switch halfway. Each call is tried once, and fails with a {@code StatusRuntimeException}.
 */
record SiteSwitchClient(AdminClient admin) {
    /** Returns a client for the site's current leader. */
    static SiteSwitchClient of(Cluster site) {
        return new SiteSwitchClient(site.siteAdmin());
    }

    SiteStatusResponse status() {
        return call(sites -> sites.status(SiteStatusRequest.getDefaultInstance()));
    }

    /** Makes this site stop accepting writes and follow its successor. */
    void yieldTo(Site successor) {
        call(sites -> sites.yield(YieldSiteRequest.newBuilder().setTo(successor).build()));
    }

    /** @param promote whether to lead although the other site has not yielded, because that site is lost */
    void lead(boolean promote) {
        call(sites ->
                sites.lead(LeadSiteRequest.newBuilder().setPromote(promote).build()));
    }

    private <T> T call(Function<SitesBlockingStub, T> call) {
        return admin.call(SitesGrpc::newBlockingStub, call);
    }
}
