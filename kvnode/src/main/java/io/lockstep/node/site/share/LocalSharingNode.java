package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.site.role.LocalSiteContext;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives the links of shared prefixes access to this member's state and write path. Any thread may call.
 *
 * @param leadsAllSites whether this node leads its cluster, and its cluster is the leading site
 */
public record LocalSharingNode(
        LocalMember member,
        LocalSiteContext site,
        BooleanSupplier leadsAllSites,
        CommandSubmitter submitter,
        SpaceGuard quota) {
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A member that is down or far behind delays each step of bulk work by at most this much. */
    private static final long OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    MaintenanceClock clock() {
        return member.clock();
    }

    /** Whether this node leads its cluster, and the cluster accepts writes. */
    boolean leads() {
        return leadsAllSites.getAsBoolean();
    }

    /** Returns the shared prefixes as of the newest view. */
    List<Share> shares() {
        return member.state().shares();
    }

    /** Returns how this member keeps strangers from its keys. */
    Protection protection() {
        return site.protection();
    }

    /** Returns the request with this cluster's id and client URLs. */
    PullRequest introduced(PullRequest request) {
        List<String> urls = SourceClient.callable(
                MembershipQuorumChecks.staying(member.state().level().members())
                        .flatMap(each -> each.getClientUrlsList().stream())
                        .toList());
        return request.toBuilder()
                .setClusterId(site.setup().clusterId())
                .addAllEndpoints(PeerRelocationRules.bounded(urls))
                .build();
    }

    /** Whether this node may propose a command {@code tend_share}, and that would have work for this prefix. May read from the disk. */
    boolean isDue(ByteString prefix) {
        if (!leads()) {
            return false;
        }
        try (ReadView view = member.view()) {
            return view.shares().stream()
                    .filter(share -> share.getPrefix().equals(prefix))
                    .anyMatch(share -> view.shared(reader -> reader.isDue(share, clock().wallMillis())));
        }
    }

    /**
     * Proposes a command on the cluster's own behalf. Checks the alarms first, since a command that the apply thread
     * rejects has still taken space in the log.
     *
     * @return completes once {@link #shares} shows the command's effect; fails with a {@link KvException} if the command
     *     is rejected or its outcome is unknown
     */
    CompletableFuture<?> propose(Command.Builder command) {
        long deadlineNanos = System.nanoTime() + PROPOSAL_NANOS;
        long costBytes = CommandKind.of(command).costBytes(command);
        if (member.isRaised(AlarmType.CORRUPT)) {
            return rejected(KvError.CORRUPT);
        }
        if (costBytes > 0 && member.isRaised(AlarmType.NOSPACE)) {
            return rejected(KvError.NO_SPACE);
        }
        if (costBytes > 0 && !quota.hasSpaceFor(costBytes)) {
            return quota.raiseAlarm(deadlineNanos).thenCompose(raised -> rejected(KvError.NO_SPACE));
        }
        return submitter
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
                ? submitter.appliedEverywhere(ClientId.NODE, 0, System.nanoTime() + OTHERS_NANOS)
                : CompletableFuture.completedFuture(List.of());
    }

    private static CompletableFuture<Void> rejected(KvError error) {
        return CompletableFuture.failedFuture(new KvException.Rejected(error));
    }
}
