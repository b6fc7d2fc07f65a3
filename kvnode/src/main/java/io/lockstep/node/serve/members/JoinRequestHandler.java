package io.lockstep.node.serve.members;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.ClaimMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberList;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.peer.JoinMember;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers nodes that ask to join. A node is accepted only if a member was added under its address, and only with the
 * data directory that asked first. The Raft log decides which request was first. If the operator allows it, a member
 * that has lost its disk is first replaced by a new one: see {@link LostMemberReplacement}.
 */
public final class JoinRequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(JoinRequestHandler.class);

    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalMember self;
    private final long clusterId;
    private final boolean replacesLost;
    /** Guarded by itself, because requests continue on whichever thread ends their wait for the leader. */
    private final LostMemberReplacement replacement;

    public JoinRequestHandler(NodeConfig config, long clusterId, LocalMember self) {
        this.self = self;
        this.clusterId = clusterId;
        this.replacesLost = config.recovery().replaceLostMembers();
        this.replacement = new LostMemberReplacement(config.electionTimeout().multipliedBy(2));
    }

    public CompletableFuture<JoinReply> answer(JoinRequest request) {
        long deadlineNanos = System.nanoTime() + WAIT_NANOS;
        // Catch up with the leader first. This node may lag, but must know every member that was added before the
        // request.
        return self.gate()
                .awaitCluster(deadlineNanos)
                .thenCompose(open -> nextStep(request)
                        .map(step -> make(step, deadlineNanos))
                        .orElseGet(() -> claim(request, deadlineNanos)))
                .exceptionally(failure -> refusal("the contacted member can't answer yet: "
                                + (failure.getCause() == null ? failure : failure.getCause()).getMessage())
                        .setTryAgain(true)
                        .build())
                .thenApply(reply -> reply.toBuilder()
                        .setClusterId(clusterId)
                        .setReplacesLost(replacesLost)
                        .build());
    }

    private Optional<LostMemberReplacement.Step> nextStep(JoinRequest request) {
        if (!replacesLost || !request.getReplace()) {
            return Optional.empty();
        }
        // Validate the address now: an invalid one in the member list would stop every member.
        HostPort url = HostPort.parse("peer-urls", request.getPeerUrl());
        var _ = new PeerAddress(url.host(), url.port(), 0);
        try (ReadView view = self.view()) {
            LostMemberReplacement.ClusterState clusterState = new LostMemberReplacement.ClusterState(
                    view.members(),
                    view.goneMembers(),
                    self.group().membership()::reaches,
                    self.state().level().inUse());
            synchronized (replacement) {
                return replacement.next(request, clusterState, System.nanoTime());
            }
        }
    }

    private CompletableFuture<JoinReply> make(LostMemberReplacement.Step step, long deadlineNanos) {
        Command command = step.command();
        if (command == null) {
            return CompletableFuture.completedFuture(step.reply());
        }
        return AccessChangeLog.byCluster(command, () -> self.proposer().propose(command.toBuilder(), deadlineNanos))
                .thenApply(result -> {
                    if (result.rejection() != null) {
                        // Another membership change is in progress, or another member has already proposed this
                        // command.
                        return refusal(result.rejection().text())
                                .setTryAgain(true)
                                .build();
                    }
                    LOG.warn(
                            "replacing a member that has lost its disk: {}",
                            step.reply().getRefusal());
                    return step.reply();
                });
    }

    private CompletableFuture<JoinReply> claim(JoinRequest request, long deadlineNanos) {
        MemberRecord member = LostMemberReplacement.memberAt(self.members(), request.getPeerUrl())
                .orElse(null);
        if (member == null) {
            return CompletableFuture.completedFuture(refusal("no member was added under " + request.getPeerUrl()
                            + ": add it first, with \"kv member add\"")
                    .build());
        }
        if (member.getIncarnation() == 0) {
            return CompletableFuture.completedFuture(refusal("the member at " + request.getPeerUrl()
                            + " is an initial member and had data: restore its data directory, or remove the member"
                            + " and add it again, or give all members --replace-lost-members")
                    .build());
        }
        AdvanceMember claim = AdvanceMember.newBuilder()
                .setMemberId(member.getMemberId())
                .setIncarnation(member.getIncarnation())
                .setClaimed(ClaimMember.newBuilder()
                        .setNonce(request.getNonce())
                        .setExecutesLevel(Math.max(request.getMaxFeatureLevel(), FeatureLevel.FIRST)))
                .build();
        return self.propose(Command.newBuilder().setAdvanceMember(claim), deadlineNanos)
                .thenApply(result -> reply(member, result));
    }

    private JoinReply reply(MemberRecord member, CommandResult result) {
        if (result.rejection() != null || !(result.response() instanceof MemberList list)) {
            return refusal(
                            result.rejection() == null
                                    ? "no answer"
                                    : result.rejection().text())
                    .build();
        }
        JoinReply.Builder welcome =
                JoinReply.newBuilder().setMemberId(member.getMemberId()).setIncarnation(member.getIncarnation());
        for (MemberRecord other : list.getMembersList()) {
            welcome.addMembers(JoinMember.newBuilder()
                    .setMemberId(other.getMemberId())
                    .setPeerUrl(other.getPeerUrls(0))
                    .addAllMorePeerUrls(other.getPeerUrlsList().subList(1, other.getPeerUrlsCount()))
                    .setRaftAddress(other.getRaftAddress())
                    .setIncarnation(other.getIncarnation())
                    .setLearner(other.getLearner()));
        }
        return welcome.build();
    }

    private static JoinReply.Builder refusal(String why) {
        return JoinReply.newBuilder().setRefusal(why);
    }
}
