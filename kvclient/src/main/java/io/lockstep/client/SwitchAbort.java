package io.lockstep.client;

import io.grpc.Status;
import io.lockstep.proto.site.DeclineSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes back an unfinished switch. The successor declines first, so that it can't take over any more. Then the site that
 * has yielded leads again; it also does that by itself.
 */
final class SwitchAbort {
    private record Side(KvClient client, SiteStatusResponse status) {
        SiteRecord record() {
            return status.getRecord();
        }

        boolean follows(Side other) {
            return record().getRole() == SiteRecord.Role.FOLLOWS
                    && record().getSource().getClusterId()
                            == other.status.getHeader().getClusterId();
        }
    }

    private SwitchAbort() {}

    static CompletableFuture<SiteStatus> between(KvClient one, KvClient other) {
        return side(one).thenCombine(side(other), SwitchAbort::abort).thenCompose(Function.identity());
    }

    private static CompletableFuture<Side> side(KvClient client) {
        return client.sites().current().thenApply(status -> new Side(client, status));
    }

    private static CompletableFuture<SiteStatus> abort(Side one, Side other) {
        if (!one.follows(other) || !other.follows(one)) {
            String leader = one.record().getRole() == SiteRecord.Role.LEADS
                    ? ": this site leads"
                    : other.record().getRole() == SiteRecord.Role.LEADS ? ": the other site leads" : "";
            throw one.client
                    .caller()
                    .refusal(Status.Code.FAILED_PRECONDITION, "no switch between the two sites is under way" + leader);
        }
        Side higher = one.record().getEpoch() > other.record().getEpoch() ? one : other;
        Side lower = higher == one ? other : one;
        if (higher.record().getDeclined()) {
            return lead(lower.client);
        }
        DeclineSiteRequest decline = DeclineSiteRequest.newBuilder()
                .setEpoch(higher.record().getEpoch())
                .build();
        return lower.client
                .caller()
                .write(SitesGrpc.getDeclineMethod(), decline)
                .thenCompose(declined -> lead(higher.client));
    }

    private static CompletableFuture<SiteStatus> lead(KvClient client) {
        return client.sites()
                .lead(LeadSiteRequest.getDefaultInstance())
                .thenCompose(leads -> client.sites().current())
                .thenApply(SiteStatus::of);
    }
}
