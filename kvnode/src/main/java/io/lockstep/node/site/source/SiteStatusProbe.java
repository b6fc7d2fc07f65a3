package io.lockstep.node.site.source;

import io.grpc.Status;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks another site for its role, epoch and revision. The site may be a plain etcd. */
public final class SiteStatusProbe {
    private SiteStatusProbe() {}

    /** Asks for the site's record, and whether a leading site still has its majority. The future never fails. */
    public static CompletableFuture<SiteProbeResult> probe(
            SourceClient client, List<String> endpoints, Duration timeout) {
        if (client.isEtcd()) {
            return probeEtcd(client, endpoints, timeout);
        }
        return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                .thenCompose(status -> withNewest(client, RemoteSiteDescriptions.state(status, endpoints), timeout))
                .exceptionallyCompose(failure -> SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                        ? probeEtcd(client, endpoints, timeout)
                        : CompletableFuture.completedFuture(failed(failure)));
    }

    private static CompletableFuture<SiteProbeResult> withNewest(
            SourceClient client, SiteState site, Duration timeout) {
        if (!site.leads()) {
            return CompletableFuture.completedFuture(SiteProbeResult.at(site, false));
        }
        return client.head(timeout)
                .thenCompose(head -> {
                    if (isOf(head, site)) {
                        return CompletableFuture.completedFuture(serving(site, head));
                    }
                    // The member's first response was stale. It has caught up since, so ask for its record again.
                    return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                            .thenApply(status -> RemoteSiteDescriptions.state(
                                    status, site.site().getEndpointsList()))
                            .thenApply(now -> isOf(head, now) ? serving(now, head) : SiteProbeResult.at(now, false));
                })
                .exceptionally(failure -> isLost(failure) ? SiteProbeResult.at(site, false) : failed(failure));
    }

    private static boolean isOf(SourceHeadRevision head, SiteState site) {
        return site.leads()
                && head.clusterId() == site.clusterId()
                && head.epoch() == site.epoch()
                && head.timeline() == TimelineLists.newestId(site.timelines())
                && head.termId() == TermIdLists.at(site.record().getMarksList(), head.revision());
    }

    private static SiteProbeResult serving(SiteState site, SourceHeadRevision head) {
        return SiteProbeResult.at(
                new SiteState(site.site(), head.revision(), site.record(), site.fitness(), site.isEtcd()), true);
    }

    private static CompletableFuture<SiteProbeResult> probeEtcd(
            SourceClient client, List<String> endpoints, Duration timeout) {
        return client.head(timeout)
                .handle((head, failure) -> failure != null
                        ? failed(failure)
                        : SiteProbeResult.at(
                                RemoteSiteDescriptions.etcd(
                                        RemoteSiteDescriptions.site(head.clusterId(), endpoints), head.revision()),
                                true));
    }

    private static SiteProbeResult failed(Throwable failure) {
        return new SiteProbeResult(
                isLost(failure) ? SiteProbeResult.Reachability.SILENT : SiteProbeResult.Reachability.REFUSES,
                null,
                CallFailureMessages.reason(failure));
    }

    private static boolean isLost(Throwable failure) {
        Status.Code code = SourceClient.codeOf(failure);
        return (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED)
                && !CallFailureMessages.refusesCertificate(failure);
    }
}
