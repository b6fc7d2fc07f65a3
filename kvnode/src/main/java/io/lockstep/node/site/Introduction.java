package io.lockstep.node.site;

import io.lockstep.node.apply.MemberRules;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this site and its addresses at another site. When the other site returns after a failure, it checks here
 * whether this site has taken over.
 */
final class Introduction {
    private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Refusal NONE = new Refusal(Site.getDefaultInstance(), "", 0);

    private final ThisSite self;
    private final String consequence;

    /**
     * The source's last refusal, kept so that it is logged only once. Written by one event loop at a time, read by any
     * thread.
     */
    private volatile Refusal refused = NONE;

    private record Refusal(Site site, String why, long nanos) {}

    /** @param consequence tells the operator, in the log, what can happen if registration is refused */
    Introduction(ThisSite self, String consequence) {
        this.self = self;
        this.consequence = consequence;
    }

    /**
     * Registers this site, unless the source has its current addresses or refused them within the last minute. The
     * future never fails.
     */
    CompletableFuture<?> introduce(SourceClient source, SiteRecord there) {
        Site site = site();
        boolean known = there.getStandbysList().contains(site);
        if (known) {
            refused = NONE;
        }
        if (known || site.getEndpointsCount() == 0 || isRefused(site)) {
            return CompletableFuture.completedFuture(null);
        }
        RegisterSiteRequest request =
                RegisterSiteRequest.newBuilder().setStandby(site).build();
        return source.call(SitesGrpc.getRegisterMethod(), request, ANSWER).exceptionally(failure -> {
            switch (SourceClient.codeOf(failure)) {
                case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> {} // the next poll tries again
                default -> onRefusal(site, OtherSite.reason(failure));
            }
            return null;
        });
    }

    private boolean isRefused(Site site) {
        return site.equals(refused.site()) && System.nanoTime() - refused.nanos() < AGAIN_NANOS;
    }

    private void onRefusal(Site site, String why) {
        if (!site.equals(refused.site())) {
            LOG.warn(
                    "the other site does not let this one register ({}), so {}: give that user the role root there",
                    why,
                    consequence);
        }
        refused = new Refusal(site, why, System.nanoTime());
    }

    /** Returns why the source refused to register this site, or an empty string if it has not refused. */
    String refusal() {
        return refused.why();
    }

    private Site site() {
        try (ReadView view = self.views().get()) {
            return Site.newBuilder()
                    .setClusterId(self.clusterId())
                    .addAllEndpoints(MemberRules.staying(view.members())
                            .map(MemberRecord::getClientUrlsList)
                            .flatMap(List::stream)
                            .toList())
                    .build();
        }
    }
}
