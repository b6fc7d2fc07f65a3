package io.lockstep.node.boot.wiring;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.rpc.DiskQuota;
import io.lockstep.node.rpc.ShareLinkReporter;
import io.lockstep.node.site.share.LocalSharingNode;
import io.lockstep.node.site.share.PeerProtectionRules;
import io.lockstep.node.site.share.ShareLinkSupervisor;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.site.SiteRecord;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Connects the links of shared prefixes with the state, the write path and the client port. */
final class SharedPrefixAdapter implements LocalSharingNode, ShareLinkReporter {
    private static final String SHARE_LINKS = "share-links";
    private static final String SHARE_MOVED = "share-moved";
    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A member that is down or far behind delays each step of bulk work by at most this much. */
    private static final long OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    final ShareLinkSupervisor links;

    private final ReplicatedState state;
    private final ReplicationStage replication;
    private final DiskQuota quota;

    SharedPrefixAdapter(NodeConfig config, ReplicatedState state, ReplicationStage replication, DiskQuota quota) {
        this.state = state;
        this.replication = replication;
        this.quota = quota;
        links = new ShareLinkSupervisor(this, config.site(), replication.clientLoops, config.maxClockDrift());
        replication
                .group
                .messenger()
                .handle(
                        SHARE_LINKS,
                        (from, prefix) -> CompletableFuture.completedFuture(ShareStatus.newBuilder()
                                .addAllLinks(links.status(prefix))
                                .build()
                                .toByteString()));
        replication.group.messenger().handle(SHARE_MOVED, (from, request) -> {
            links.onAnnounced(parsed(PullRequest.parser(), request));
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    @Override
    public MaintenanceClock clock() {
        return replication.clock;
    }

    @Override
    public boolean leads() {
        return replication.leadsAllSites();
    }

    @Override
    public List<Share> shares() {
        return state.shares();
    }

    @Override
    public Protection protection() {
        return replication.localSiteContext.protection();
    }

    /** Returns a line for the operator if this site and a peer differ in protection. Only the leader knows. */
    Optional<String> exposure() {
        List<PeerLink> all = shares().stream()
                .flatMap(share -> links.status(share.getPrefix()).stream())
                .toList();
        return PeerProtectionRules.exposure(protection(), all);
    }

    CompletableFuture<?> requireMayDisableAuth() {
        return CompletableFuture.allOf(shares().stream()
                .map(share -> ofLeader(share.getPrefix()).thenAccept(PeerProtectionRules::requireMayDisableAuth))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public PullRequest introduced(PullRequest request) {
        List<String> urls = SourceClient.callable(
                MembershipQuorumChecks.staying(state.level().members())
                        .flatMap(member -> member.getClientUrlsList().stream())
                        .toList());
        return request.toBuilder()
                .setClusterId(replication.localSiteContext.setup().clusterId())
                .addAllEndpoints(PeerRelocationRules.bounded(urls))
                .build();
    }

    @Override
    public void announce(PullRequest request) {
        RaftLeadership leadership = replication.group.leadership();
        if (leadership.self()) {
            links.onAnnounced(request);
        } else if (leadership.isKnown()) {
            replication.group.messenger().call(leadership.leaderId(), SHARE_MOVED, request.toByteString(), ANSWER);
        }
    }

    @Override
    public boolean isDue(ByteString prefix) {
        try (ReadView view = state.acquireView()) {
            return view.shares().stream()
                    .filter(share -> share.getPrefix().equals(prefix))
                    .anyMatch(share -> view.shared(reader -> reader.isDue(share, clock().wallMillis())));
        }
    }

    /** Checks the alarms first, since a command that the apply thread rejects has still taken space in the log. */
    @Override
    public CompletableFuture<?> propose(Command.Builder command) {
        long deadlineNanos = System.nanoTime() + PROPOSAL_NANOS;
        long costBytes = CommandKind.of(command).costBytes(command);
        if (isRaised(AlarmType.CORRUPT)) {
            return rejected(KvError.CORRUPT);
        }
        if (costBytes > 0 && isRaised(AlarmType.NOSPACE)) {
            return rejected(KvError.NO_SPACE);
        }
        if (costBytes > 0 && !quota.hasSpaceFor(costBytes)) {
            return quota.raiseAlarm(deadlineNanos).thenCompose(raised -> rejected(KvError.NO_SPACE));
        }
        return replication
                .submitter
                .propose(command.setByCluster(true), ClientId.NODE, deadlineNanos, 0)
                .thenAccept(CommandResult::requireAccepted)
                .thenCompose(applied -> afterOthers(command));
    }

    /**
     * Applies backpressure to bulk work, so that it runs at the speed of the slowest member. At the leader's speed, a
     * slower member would fall ever further behind, and refuse its own clients' writes.
     */
    private CompletableFuture<List<Long>> afterOthers(Command.Builder command) {
        boolean isBulk = command.hasTendShare() || !command.getMergePage().getComplete();
        return isBulk
                ? replication.submitter.appliedEverywhere(ClientId.NODE, 0, System.nanoTime() + OTHERS_NANOS)
                : CompletableFuture.completedFuture(List.of());
    }

    private boolean isRaised(AlarmType kind) {
        return state.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == kind);
    }

    private static CompletableFuture<Void> rejected(KvError error) {
        return CompletableFuture.failedFuture(new KvException.Rejected(error));
    }

    @Override
    public CompletableFuture<List<PeerLink>> ofLeader(ByteString prefix) {
        if (state.site().getRole() != SiteRecord.Role.LEADS) {
            return CompletableFuture.completedFuture(links.status(prefix).stream()
                    .map(link -> PeerLink.newBuilder()
                            .setSite(link.getSite())
                            .setIdle(true)
                            .build())
                    .toList());
        }
        RaftLeadership leadership = replication.group.leadership();
        if (leadership.self()) {
            return CompletableFuture.completedFuture(links.status(prefix));
        }
        if (!leadership.isKnown()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        return links.askElsewhere(() -> replication
                .group
                .messenger()
                .call(leadership.leaderId(), SHARE_LINKS, prefix, ANSWER)
                .thenApply(answer -> parsed(ShareStatus.parser(), answer).getLinksList()));
    }

    private static <M> M parsed(Parser<M> parser, ByteString message) {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
