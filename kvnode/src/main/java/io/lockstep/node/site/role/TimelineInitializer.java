package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Proposes a leading site's first timeline, or an id for the timeline that a restore has started. Each member is
 * bootstrapped or restored separately, so the members can agree on the random id only through the log. The same
 * command raises a new cluster to the feature level of the release that bootstrapped it.
 *
 * <p>An upgraded cluster gets no timeline from this class. A timeline needs feature level 3, after which the members
 * could not go back to their old release.
 */
public final class TimelineInitializer {
    /**
     * How long a follower waits for the leader to propose the timeline, before it proposes one itself. A leader that
     * joined the cluster later does not know that the cluster is new, and never proposes a timeline.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time, a member that has not published its version counts as down, and no client waits for it. */
    private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long POLL_MILLIS = 20;

    private final long startedNanos = System.nanoTime();
    private final BooleanSupplier isLeader;
    private final LocalSiteContext self;
    private final RemoteSiteClients others;

    /** Only the clock thread uses this field and the next. */
    private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

    private long idleNanos = System.nanoTime();

    public TimelineInitializer(BooleanSupplier isLeader, LocalSiteContext self, RemoteSiteClients others) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (!isDue() || !proposal.isDone()) {
            idleNanos = nowNanos;
        } else if (isLeader.getAsBoolean() || nowNanos - idleNanos >= PAUSE_NANOS) {
            proposal = self.propose(self.begin(self.dueLevel()));
        }
    }

    /** Proposes the timeline at once if it is due. Any thread may call; a second proposal has no effect. */
    public CompletableFuture<?> now() {
        return now(System.nanoTime() + PAUSE_NANOS);
    }

    /**
     * Briefly holds back the first client until the members have published their versions, which they do right after
     * the first election.
     */
    private CompletableFuture<?> now(long endNanos) {
        long nowNanos = System.nanoTime();
        if (self.awaitsVersions() && nowNanos - endNanos < 0 && nowNanos - startedNanos < YOUNG_NANOS) {
            return CompletableFuture.runAsync(() -> {}, self.after(POLL_MILLIS)).thenCompose(later -> now(endNanos));
        }
        return isDue() ? self.propose(self.begin(self.dueLevel())) : CompletableFuture.completedFuture(null);
    }

    private boolean isDue() {
        if (self.dueLevel() > 0) {
            return true;
        }
        SiteRecord record = others.record();
        if (record.getTimelinesCount() > 0) {
            return TimelineLists.awaitsId(record.getTimelinesList());
        }
        return record.getRole() == Role.LEADS && self.software() == SiteState.Software.CURRENT;
    }
}
