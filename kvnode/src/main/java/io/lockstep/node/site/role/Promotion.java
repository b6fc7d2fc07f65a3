package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.Fence;
import io.lockstep.node.site.rules.OtherSite;
import io.lockstep.node.site.rules.PromotionRules;
import io.lockstep.node.site.rules.SiteAnswer;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SwitchRules;
import io.lockstep.node.site.source.FollowedSite;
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
public final class Promotion {
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final ThisSite self;
    private final FollowedSite others;
    private final TakeOver takeOver;

    public Promotion(ThisSite self, FollowedSite others, TakeOver takeOver) {
        this.self = self;
        this.others = others;
        this.takeOver = takeOver;
    }

    /**
     * @param heardRevision the newest revision that the source has reported; 0 if it has not
     * @return the change to propose. If it fails with SITE_NOT_READY, the request has to be repeated; but a promotion
     *     that is only waiting for the source's site lease to expire completes without another request
     */
    public CompletableFuture<SetSite> prepare(boolean force, long heardRevision, long deadlineNanos) {
        SiteState here = self.state();
        if (here.leads()) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        CompletableFuture<List<SiteAnswer>> rest = others.lookAtAll(SiteRecords.sitesKnownTo(here.record()), ANSWER);
        return others.lookAtSource(here.record(), ANSWER)
                .thenCompose(look -> rest.thenCompose(looks -> {
                    if (!force && !here.record().getPromoting()) {
                        if (canTakeOver(here, look.site())) {
                            return takeOver.prepare(deadlineNanos); // finish the planned switch: it loses nothing
                        }
                        PromotionRules.objection(here, look, heardRevision)
                                .or(() -> PromotionRules.objection(here, looks))
                                .ifPresent(why -> {
                                    throw OtherSite.refusal(why);
                                });
                    }
                    List<SiteAnswer> all =
                            Stream.concat(Stream.of(look), looks.stream()).toList();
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
                && SwitchRules.obstacle(here, source).isEmpty();
    }

    private CompletableFuture<SetSite> lead(List<SiteAnswer> looks, long deadlineNanos) {
        SiteState here = self.state();
        if (here.leads()) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        if (here.record().getPromoting() && !others.hasWaitedForLease()) {
            String waits = "the promotion waits " + TimeUnit.NANOSECONDS.toMillis(Fence.waitNanos(here.record()))
                    + " ms for the lease of the other site, and then completes by itself";
            return self.later(deadlineNanos, waits, () -> lead(looks, deadlineNanos));
        }
        return self.undoCopy(here.record(), deadlineNanos)
                .thenApply(undone -> PromotionRules.promote(here, looks, self.freshTimeline()));
    }
}
