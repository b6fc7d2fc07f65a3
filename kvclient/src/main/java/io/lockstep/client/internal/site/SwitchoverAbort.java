package io.lockstep.client.internal.site;

import io.grpc.Status;
import io.lockstep.client.SiteStatus;
import io.lockstep.proto.site.DeclineSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Aborts an unfinished switch. First the successor declines, so that it can no longer take over. Then the site that has
 * yielded is asked to lead again, which it would also do by itself.
 */
public final class SwitchoverAbort {
    private record Side(SiteRoleCalls site, SiteStatusResponse status) {
        SiteRecord record() {
            return status.getRecord();
        }

        boolean follows(Side other) {
            return record().getRole() == SiteRecord.Role.FOLLOWS
                    && record().getSource().getClusterId()
                            == other.status.getHeader().getClusterId();
        }
    }

    private SwitchoverAbort() {}

    public static CompletableFuture<SiteStatus> between(SiteRoleCalls one, SiteRoleCalls other) {
        return side(one).thenCombine(side(other), SwitchoverAbort::abort).thenCompose(Function.identity());
    }

    private static CompletableFuture<Side> side(SiteRoleCalls site) {
        return site.current().thenApply(status -> new Side(site, status));
    }

    private static CompletableFuture<SiteStatus> abort(Side one, Side other) {
        if (!one.follows(other) || !other.follows(one)) {
            String leader = one.record().getRole() == SiteRecord.Role.LEADS
                    ? ": this site leads"
                    : other.record().getRole() == SiteRecord.Role.LEADS ? ": the other site leads" : "";
            throw one.site
                    .caller()
                    .refusal(Status.Code.FAILED_PRECONDITION, "no switch between the two sites is under way" + leader);
        }
        Side higher = one.record().getEpoch() > other.record().getEpoch() ? one : other;
        Side lower = higher == one ? other : one;
        if (higher.record().getDeclined()) {
            return lead(lower.site);
        }
        DeclineSiteRequest decline = DeclineSiteRequest.newBuilder()
                .setEpoch(higher.record().getEpoch())
                .build();
        return lower.site
                .caller()
                .write(SitesGrpc.getDeclineMethod(), decline)
                .thenCompose(declined -> lead(higher.site));
    }

    private static CompletableFuture<SiteStatus> lead(SiteRoleCalls site) {
        return site.lead(LeadSiteRequest.getDefaultInstance())
                .thenCompose(leads -> site.current())
                .thenApply(site.form());
    }
}
