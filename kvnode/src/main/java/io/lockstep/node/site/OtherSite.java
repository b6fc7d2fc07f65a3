package io.lockstep.node.site;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.SiteState.Software;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.timeline.Timelines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks another site how it stands, and names other sites in messages. */
final class OtherSite {
    private OtherSite() {}

    /** Asks for the site's record, and whether a leading site still has its majority. The future never fails. */
    static CompletableFuture<Look> look(SourceClient client, List<String> endpoints, Duration timeout) {
        if (client.isEtcd()) {
            return lookAtEtcd(client, endpoints, timeout);
        }
        return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                .thenCompose(status -> withNewest(client, state(status, endpoints), timeout))
                .exceptionallyCompose(failure -> SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                        ? lookAtEtcd(client, endpoints, timeout)
                        : CompletableFuture.completedFuture(failed(failure)));
    }

    private static CompletableFuture<Look> withNewest(SourceClient client, SiteState site, Duration timeout) {
        if (!site.leads()) {
            return CompletableFuture.completedFuture(Look.at(site, false));
        }
        return client.newest(timeout)
                .thenCompose(newest -> {
                    if (isOf(newest, site)) {
                        return CompletableFuture.completedFuture(serving(site, newest));
                    }
                    // The member lagged when it gave its record, and has caught up for this answer.
                    return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                            .thenApply(status -> state(status, site.site().getEndpointsList()))
                            .thenApply(now -> isOf(newest, now) ? serving(now, newest) : Look.at(now, false));
                })
                .exceptionally(failure -> isLost(failure) ? Look.at(site, false) : failed(failure));
    }

    private static boolean isOf(Newest newest, SiteState site) {
        return site.leads()
                && newest.clusterId() == site.clusterId()
                && newest.epoch() == site.epoch()
                && newest.timeline() == Timelines.newestId(site.timelines());
    }

    private static Look serving(SiteState site, Newest newest) {
        return Look.at(
                new SiteState(site.site(), newest.revision(), site.record(), site.fitness(), site.software()), true);
    }

    private static CompletableFuture<Look> lookAtEtcd(SourceClient client, List<String> endpoints, Duration timeout) {
        return client.newest(timeout)
                .handle((newest, failure) -> failure != null
                        ? failed(failure)
                        : Look.at(etcd(site(newest.clusterId(), endpoints), newest.revision()), true));
    }

    static SiteState etcd(Site site, long revision) {
        return new SiteState(
                site, revision, SiteRecord.getDefaultInstance(), SiteFitness.getDefaultInstance(), Software.ETCD);
    }

    private static Look failed(Throwable failure) {
        return new Look(isLost(failure) ? Look.Reach.SILENT : Look.Reach.REFUSES, null, reason(failure));
    }

    private static boolean isLost(Throwable failure) {
        Status.Code code = SourceClient.codeOf(failure);
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    }

    static SiteState state(SiteStatusResponse status, List<String> endpoints) {
        return new SiteState(
                site(status.getHeader().getClusterId(), endpoints),
                status.getHeader().getRevision(),
                status.getRecord(),
                status.getFitness(),
                status.hasFitness() ? Software.CURRENT : Software.OLD);
    }

    private static Site site(long clusterId, List<String> endpoints) {
        return Site.newBuilder()
                .setClusterId(clusterId)
                .addAllEndpoints(endpoints)
                .build();
    }

    /** Returns a phrase for messages that says which site the other site follows or was superseded by. */
    static String whoLeads(SiteState other) {
        return (other.record().getRole() == Role.FOLLOWS ? "it follows " : "it was superseded by ")
                + name(other.record().getSource());
    }

    /** Names a site by its endpoints, for use in messages. */
    static String name(Site site) {
        return name(site.getEndpointsList());
    }

    static String name(List<String> endpoints) {
        return String.join(",", endpoints);
    }

    /** Explains to an operator why a call to another site failed. */
    static String reason(Throwable failure) {
        return CallFailure.reason(failure);
    }

    /** Returns the error for a request that the current state of the sites does not allow. */
    static KvException.Rejected refusal(String why) {
        return new KvException.Rejected(KvError.SITE_REFUSED, why);
    }

    static <T> CompletableFuture<T> refused(String why) {
        return CompletableFuture.failedFuture(refusal(why));
    }
}
