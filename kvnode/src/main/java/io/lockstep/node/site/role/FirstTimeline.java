package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.FollowedSite;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.Timelines;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives a leading site its first timeline, or the timeline of a restore its id. Each member is bootstrapped or restored
 * separately, so the id has to travel through the log.
 *
 * <p>Members of an upgraded cluster can go back to their old release until it uses feature level 3. So such a cluster
 * gets no timeline here.
 */
public final class FirstTimeline {
    /** The leader may have joined later, and then does not know that the cluster is new. So the others wait only this long for it. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BooleanSupplier isLeader;
    private final ThisSite self;
    private final FollowedSite others;

    /** Only the clock thread uses this field and the next. */
    private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

    private long idleNanos = System.nanoTime();

    public FirstTimeline(BooleanSupplier isLeader, ThisSite self, FollowedSite others) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (!isDue() || !proposal.isDone()) {
            idleNanos = nowNanos;
        } else if (isLeader.getAsBoolean() || nowNanos - idleNanos >= PAUSE_NANOS) {
            proposal = self.propose(self.begin());
        }
    }

    private boolean isDue() {
        SiteRecord record = others.record();
        if (record.getTimelinesCount() > 0) {
            return Timelines.awaitsId(record.getTimelinesList());
        }
        return record.getRole() == Role.LEADS && self.software() == SiteState.Software.CURRENT;
    }
}
