package io.lockstep.node.embedded;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.error.KvError;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What a person does with the sites of a test. */
public final class SiteCalls {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private SiteCalls() {}

    static SitesGrpc.SitesBlockingStub sites(EmbeddedCluster site) {
        return SitesGrpc.newBlockingStub(site.channel(0)).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    public static SiteStatusResponse status(EmbeddedCluster site) {
        return sites(site).status(SiteStatusRequest.getDefaultInstance());
    }

    static SiteRecord record(EmbeddedCluster site) {
        return status(site).getRecord();
    }

    public static SiteRecord follow(EmbeddedCluster site, List<String> source, boolean force) {
        return sites(site)
                .follow(FollowSiteRequest.newBuilder()
                        .addAllEndpoints(source)
                        .setForce(force)
                        .build())
                .getRecord();
    }

    static Site site(EmbeddedCluster site) {
        return Site.newBuilder()
                .setClusterId(status(site).getHeader().getClusterId())
                .addAllEndpoints(site.endpoints())
                .build();
    }

    /** Repeats the request while the successor is not ready, as the client does. */
    public static SiteRecord yieldTo(EmbeddedCluster site, EmbeddedCluster successor) {
        YieldSiteRequest request =
                YieldSiteRequest.newBuilder().setTo(site(successor)).build();
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(
                        failure -> String.valueOf(failure.getMessage()).contains(KvError.SITE_NOT_READY.text()))
                .until(() -> sites(site).yield(request).getRecord(), record -> true);
    }

    public static LeadSiteResponse lead(EmbeddedCluster site) {
        return sites(site).lead(LeadSiteRequest.getDefaultInstance());
    }

    public static LeadSiteResponse promote(EmbeddedCluster site, boolean force) {
        return sites(site)
                .lead(LeadSiteRequest.newBuilder()
                        .setPromote(true)
                        .setForce(force)
                        .build());
    }

    public static void awaitRole(EmbeddedCluster site, Role role) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> record(site).getRole() == role);
    }

    /** The source knows the site that follows it. */
    static void awaitKnown(EmbeddedCluster source, EmbeddedCluster standby) {
        Site site = site(standby);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> record(source).getStandbysList().contains(site));
    }
}
