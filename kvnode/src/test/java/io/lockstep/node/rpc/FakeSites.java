package io.lockstep.node.rpc;

import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.role.RoleChangeHandler;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SourceLink;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Other sites, as a test says that they are. */
public final class FakeSites extends SiteCoordinator {
    public volatile SourceLink link = SourceLink.getDefaultInstance();
    /** What the next requests become, in their order; after that nothing needs to be changed. */
    public final Queue<SetSite> changes = new ArrayDeque<>();

    /** There is no Raft group and no other site, so all methods that the client port calls are replaced. */
    public FakeSites() {
        super(null, null, null);
    }

    @Override
    public RoleChangeHandler roleChanges() {
        return new QueuedChanges();
    }

    @Override
    public SiteStatusResponse.Builder status() {
        SiteStatusResponse.Builder status = SiteStatusResponse.newBuilder();
        return link.equals(SourceLink.getDefaultInstance()) ? status : status.setLink(link);
    }

    @Override
    public CompletableFuture<SourceLink> linkOfLeader() {
        return CompletableFuture.completedFuture(link);
    }

    @Override
    public boolean isFenced() {
        return false;
    }

    @Override
    public <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work) {
        return work.get();
    }

    @Override
    public CompletableFuture<?> confirmRead(CompletableFuture<?> gate) {
        return gate;
    }

    @Override
    public CompletableFuture<SetSite> lead(LeadSiteRequest request, SourceLink before, long deadlineNanos) {
        return next();
    }

    @Override
    public Protection protection() {
        return Protection.getDefaultInstance();
    }

    @Override
    public CompletableFuture<?> requireMayDisableAuth() {
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<SetSite> next() {
        return CompletableFuture.completedFuture(poll());
    }

    private SetSite poll() {
        SetSite change = changes.poll();
        return change == null ? SetSite.getDefaultInstance() : change;
    }

    @Override
    public CompletableFuture<?> beginTimeline(long deadlineNanos) {
        return CompletableFuture.completedFuture(null);
    }

    private final class QueuedChanges extends RoleChangeHandler {
        QueuedChanges() {
            super(null, null);
        }

        @Override
        public CompletableFuture<SetSite> follow(FollowSiteRequest request, Consumer<String> warn) {
            return next();
        }

        @Override
        public CompletableFuture<SetSite> yieldTo(Site successor) {
            return next();
        }

        @Override
        public SetSite decline(long yieldedEpoch) {
            return poll();
        }

        @Override
        public SetSite detach() {
            return poll();
        }

        @Override
        public CompletableFuture<String> leave(Site source) {
            return CompletableFuture.completedFuture("");
        }

        @Override
        public SetSite finishUpgrade() {
            return poll();
        }

        @Override
        public CompletableFuture<SetSite> register(RegisterSiteRequest request) {
            return next();
        }
    }
}
