package io.lockstep.node.site.role;

import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Proposes a leading site's first timeline, or an id for the timeline that a restore has started. Each member is
 * bootstrapped or restored separately, so the members can agree on the random id only through the log.
 */
public final class TimelineInitializer {
    private final BooleanSupplier isLeader;
    private final LocalSiteContext self;
    private final RemoteSiteClients others;

    /** Only the clock thread uses this field. */
    private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

    public TimelineInitializer(BooleanSupplier isLeader, LocalSiteContext self, RemoteSiteClients others) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
    }

    /** Called by the clock thread on each tick. */
    public void onTick() {
        if (proposal.isDone() && isLeader.getAsBoolean()) {
            proposal = now();
        }
    }

    /** Proposes the timeline at once if it is due. Any thread may call; a second proposal has no effect. */
    public CompletableFuture<?> now() {
        return isDue() ? self.propose(self.begin()) : CompletableFuture.completedFuture(null);
    }

    private boolean isDue() {
        SiteRecord record = others.record();
        if (record.getTimelinesCount() > 0) {
            return TimelineLists.awaitsId(record.getTimelinesList());
        }
        return record.getRole() == Role.LEADS;
    }
}
