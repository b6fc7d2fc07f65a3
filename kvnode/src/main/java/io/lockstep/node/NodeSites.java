package io.lockstep.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.RaftGroup;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.rpc.Sites;
import io.lockstep.node.site.FollowedSite;
import io.lockstep.node.site.Follower;
import io.lockstep.node.site.FormerSource;
import io.lockstep.node.site.NewSource;
import io.lockstep.node.site.Promotion;
import io.lockstep.node.site.SourceCheck;
import io.lockstep.node.site.Successor;
import io.lockstep.node.site.TakeOver;
import io.lockstep.node.site.ThisSite;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SourceLink;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Serves the client port's requests about sites, and drives the background work that involves other sites. */
final class NodeSites implements Sites {
    private static final String SOURCE_LINK = "source-link";
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final RaftGroup group;
    private final NewSource newSource;
    private final Successor successor;
    private final ThisSite self;
    private final TakeOver takeOver;
    private final Promotion promotion;
    private final SourceCheck sourceCheck;
    private final Follower follower;
    private final FormerSource formerSource;

    NodeSites(NodeReplication replication, Follower follower, FormerSource formerSource) {
        this.follower = follower;
        this.formerSource = formerSource;
        group = replication.group;
        group.messenger()
                .handle(SOURCE_LINK, (from, question) -> CompletableFuture.completedFuture(link().toByteString()));
        self = replication.thisSite;
        FollowedSite others = replication.site;
        newSource = new NewSource(self, others);
        successor = new Successor(self, others);
        takeOver = new TakeOver(self, others);
        promotion = new Promotion(self, others, takeOver);
        sourceCheck = new SourceCheck(replication::leads, self, others, takeOver);
    }

    void onTick(long nowNanos) {
        sourceCheck.onTick(nowNanos);
        follower.onTick(nowNanos);
        formerSource.onTick(nowNanos);
    }

    @Override
    public SourceLink link() {
        SourceLink.Builder link = follower.status().toBuilder().setUnregistered(sourceCheck.refusal());
        return sourceCheck.problem().isEmpty()
                ? link.build()
                : link.setProblem(sourceCheck.problem()).build();
    }

    @Override
    public String problem() {
        return formerSource.problem();
    }

    @Override
    public CompletableFuture<SourceLink> linkOfLeader() {
        RaftLeadership leadership = group.leadership();
        if (leadership.self() || !leadership.isKnown()) {
            return CompletableFuture.completedFuture(link());
        }
        return group.messenger()
                .call(leadership.leaderId(), SOURCE_LINK, ByteString.EMPTY, ANSWER)
                .thenApply(NodeSites::parsed)
                .exceptionally(failure -> link());
    }

    private static SourceLink parsed(ByteString answer) {
        try {
            return SourceLink.parseFrom(answer);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<SetSite> follow(FollowSiteRequest request) {
        return newSource.choose(request);
    }

    @Override
    public CompletableFuture<SetSite> yieldTo(Site next) {
        return successor.yieldTo(next);
    }

    @Override
    public CompletableFuture<SetSite> lead(LeadSiteRequest request, long deadlineNanos) {
        return request.getPromote()
                ? promotion.prepare(request.getForce(), deadlineNanos)
                : takeOver.prepare(deadlineNanos);
    }

    @Override
    public SetSite register(Site standby) {
        return self.withStandby(standby);
    }
}
