package io.lockstep.node.site.source;

import io.grpc.Status;
import io.lockstep.node.site.rules.OtherSite;
import io.lockstep.node.site.rules.SiteAnswer;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.timeline.Marks;
import io.lockstep.proto.timeline.Timelines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks another site for its role, epoch and revision. The site may be a plain etcd. */
public final class SiteQuery {
    private SiteQuery() {}

    /** Asks for the site's record, and whether a leading site still has its majority. The future never fails. */
    public static CompletableFuture<SiteAnswer> look(SourceClient client, List<String> endpoints, Duration timeout) {
        if (client.isEtcd()) {
            return lookAtEtcd(client, endpoints, timeout);
        }
        return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                .thenCompose(status -> withNewest(client, OtherSite.state(status, endpoints), timeout))
                .exceptionallyCompose(failure -> SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                        ? lookAtEtcd(client, endpoints, timeout)
                        : CompletableFuture.completedFuture(failed(failure)));
    }

    private static CompletableFuture<SiteAnswer> withNewest(SourceClient client, SiteState site, Duration timeout) {
        if (!site.leads()) {
            return CompletableFuture.completedFuture(SiteAnswer.at(site, false));
        }
        return client.newest(timeout)
                .thenCompose(newest -> {
                    if (isOf(newest, site)) {
                        return CompletableFuture.completedFuture(serving(site, newest));
                    }
                    // The member's first answer was stale. It has caught up since, so ask for its record again.
                    return client.status(SiteStatusRequest.getDefaultInstance(), timeout)
                            .thenApply(status ->
                                    OtherSite.state(status, site.site().getEndpointsList()))
                            .thenApply(now -> isOf(newest, now) ? serving(now, newest) : SiteAnswer.at(now, false));
                })
                .exceptionally(failure -> isLost(failure) ? SiteAnswer.at(site, false) : failed(failure));
    }

    private static boolean isOf(Newest newest, SiteState site) {
        return site.leads()
                && newest.clusterId() == site.clusterId()
                && newest.epoch() == site.epoch()
                && newest.timeline() == Timelines.newestId(site.timelines())
                && newest.mark() == Marks.at(site.record().getMarksList(), newest.revision());
    }

    private static SiteAnswer serving(SiteState site, Newest newest) {
        return SiteAnswer.at(
                new SiteState(site.site(), newest.revision(), site.record(), site.fitness(), site.software()), true);
    }

    private static CompletableFuture<SiteAnswer> lookAtEtcd(
            SourceClient client, List<String> endpoints, Duration timeout) {
        return client.newest(timeout)
                .handle((newest, failure) -> failure != null
                        ? failed(failure)
                        : SiteAnswer.at(
                                OtherSite.etcd(OtherSite.site(newest.clusterId(), endpoints), newest.revision()),
                                true));
    }

    private static SiteAnswer failed(Throwable failure) {
        return new SiteAnswer(
                isLost(failure) ? SiteAnswer.Reach.SILENT : SiteAnswer.Reach.REFUSES,
                null,
                CallFailure.reason(failure));
    }

    private static boolean isLost(Throwable failure) {
        Status.Code code = SourceClient.codeOf(failure);
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    }
}
