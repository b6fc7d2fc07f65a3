package io.lockstep.node.site.source;

import io.lockstep.node.site.rules.SiteState;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this site and its addresses at its source. When the source returns after a failure, it uses them to ask
 * whether this site was promoted.
 */
public final class StandbyRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyRegistration.class);
    private static final Duration RESPONSE = Duration.ofSeconds(3);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Refusal NONE = new Refusal(Site.getDefaultInstance(), "", 0);

    /**
     * The source's last refusal, kept so that it is logged only once. Written by event loops, read by any
     * thread.
     */
    private volatile Refusal refused = NONE;

    private record Refusal(Site site, String why, long nanos) {}

    public static boolean isPossibleAt(SiteState source) {
        return source.leads() && !source.isEtcd();
    }

    /**
     * Registers this site, unless the source has its current addresses or refused them within the last 3 s. The
     * future never fails.
     */
    public CompletableFuture<?> register(Site site, SourceClient source, SiteRecord there) {
        boolean known = there.getStandbysList().contains(site);
        if (known) {
            refused = NONE;
        }
        if (known || site.getEndpointsCount() == 0 || isRefused(site)) {
            return CompletableFuture.completedFuture(null);
        }
        RegisterSiteRequest request =
                RegisterSiteRequest.newBuilder().setStandby(site).build();
        return source.call(SitesGrpc.getRegisterMethod(), request, RESPONSE).exceptionally(failure -> {
            switch (SourceClient.codeOf(failure)) {
                case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> {} // the next poll tries again
                case PERMISSION_DENIED ->
                    onRefusal(site, CallFailureMessages.reason(failure) + "; give that user the role root there");
                default -> onRefusal(site, CallFailureMessages.reason(failure));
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
                    "the source refuses to register this site ({}). If this site is promoted, the source might"
                            + " keep accepting writes too",
                    why);
        }
        refused = new Refusal(site, why, System.nanoTime());
    }

    /** Returns why the source refused to register this site, or an empty string if it has not refused. */
    public String refusal() {
        return refused.why();
    }
}
