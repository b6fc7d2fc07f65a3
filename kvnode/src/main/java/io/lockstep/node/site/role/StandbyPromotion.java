package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.PromotionRules;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteLeaseFence;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.rules.SwitchoverRules;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a promotion, which is an unplanned failover: an operator makes this standby lead with the data that it has.
 * See {@link PromotionRules}.
 */
public final class StandbyPromotion {
    private static final Duration RESPONSE = Duration.ofSeconds(2);

    private final LocalSiteContext self;
    private final RemoteSiteClients others;
    private final PlannedSwitchover switchover;

    public StandbyPromotion(LocalSiteContext self, RemoteSiteClients others, PlannedSwitchover switchover) {
        this.self = self;
        this.others = others;
        this.switchover = switchover;
    }

    /**
     * @param heardRevision the newest revision that the source has reported; 0 if it has not
     * @return the change to propose. If it fails with SITE_NOT_READY, the request has to be repeated; but a promotion
     *     that is only waiting for the source's site lease to expire completes without another request
     */
    public CompletableFuture<SetSite> prepare(boolean force, long heardRevision, long deadlineNanos) {
        SiteState here = self.state();
        if (PromotionRules.endsDrill(here, force)) {
            return overtake(Site.getDefaultInstance(), here.revision());
        }
        if (here.leads()) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        if (!here.record().getPromoting()) {
            StandbyAuthRules.requireFitToLead(here);
        }
        CompletableFuture<List<SiteProbeResult>> rest =
                others.probeAll(SiteRecords.sitesKnownTo(here.record()), RESPONSE);
        return others.probeSource(here.record(), RESPONSE)
                .thenCompose(probe -> rest.thenCompose(probes -> {
                    if (!force && !here.record().getPromoting()) {
                        if (canTakeOver(here, probe.site())) {
                            return switchover.prepare(deadlineNanos); // finish the planned switch: it loses nothing
                        }
                        PromotionRules.objection(here, probe, heardRevision)
                                .or(() -> PromotionRules.objection(here, probes))
                                .ifPresent(why -> {
                                    throw RemoteSiteDescriptions.refusal(why);
                                });
                    }
                    List<SiteProbeResult> all =
                            Stream.concat(Stream.of(probe), probes.stream()).toList();
                    return self.propose(PromotionRules.stopConfirming(here))
                            .thenCompose(stopped -> lead(all, deadlineNanos));
                }));
    }

    /** Returns the change that raises this leading site's revision above that of a returned site. Safe to repeat. */
    public CompletableFuture<SetSite> overtake(Site returned, long itsRevision) {
        SiteState here = self.state();
        if (here.leads() && here.revision() > itsRevision) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        return self.propose(PromotionRules.pause(here, returned, itsRevision))
                .thenApply(paused -> PromotionRules.overtake(self.state(), itsRevision, self.freshTimeline()));
    }

    private static boolean canTakeOver(SiteState here, @Nullable SiteState source) {
        return source != null
                && source.hasYieldedTo(here)
                && SwitchoverRules.obstacle(here, source).isEmpty();
    }

    private CompletableFuture<SetSite> lead(List<SiteProbeResult> probes, long deadlineNanos) {
        SiteState here = self.state();
        if (here.leads()) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        if (here.record().getPromoting() && !others.hasWaitedForLease()) {
            String waits =
                    "the promotion waits " + TimeUnit.NANOSECONDS.toMillis(SiteLeaseFence.waitNanos(here.record()))
                            + " ms for the lease of the other site, and then completes by itself";
            return self.retryLater(deadlineNanos, waits, () -> lead(probes, deadlineNanos));
        }
        return self.undoCopy(here.record(), deadlineNanos)
                .thenApply(undone -> PromotionRules.promote(here, probes, self.freshTimeline()));
    }
}
