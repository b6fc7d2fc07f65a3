package io.lockstep.node.rpc.kv;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.serve.propose.AckAllTracker;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.site.role.SiteLeadershipGuard;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The write path's check of the site, in front of the proposer. A site that does not lead refuses changes of keys
 * ({@link #requireWritable}), and a leading site delays them while it can't rule out a failover to another one
 * ({@link SiteLeadershipGuard}). Commands also get the clock reading that shared keys need.
 *
 * <p>The site's role may change while a command is on its way into the log, so the apply thread checks the role again.
 */
public record SiteFencedSubmitter(
        long memberId,
        Proposer proposer,
        AckAllTracker ackTracker,
        ReplicatedState state,
        SiteLeadershipGuard leadershipGuard)
        implements CommandSubmitter {

    @Override
    public void requireWritable(CommandKind kind) {
        requireWritable(kind, state.site());
    }

    /** Applies the rule of {@link CommandSubmitter#requireWritable} to the given site record. */
    public static void requireWritable(CommandKind kind, SiteRecord site) {
        if (kind.changesKeys()) {
            SiteRefusal.requireLeading(site);
        }
    }

    @Override
    public CompletableFuture<CommandResult> propose(
            Command.Builder command, ClientId client, long deadlineNanos, long maxExtensionNanos) {
        return guarded(
                command, deadlineNanos, () -> proposer.propose(command, client, deadlineNanos, maxExtensionNanos));
    }

    @Override
    public CompletableFuture<Void> accept(Command.Builder command, ClientId client, long deadlineNanos) {
        return guarded(command, deadlineNanos, () -> proposer.proposeAccepted(command, client, deadlineNanos));
    }

    /**
     * Renews leases. Like writes, renewals are refused while another site may have taken over, because a client that
     * holds a lock relies on the response.
     */
    public CompletableFuture<CommandResult> renew(Command.Builder command, long deadlineNanos) {
        return leadershipGuard.write(deadlineNanos, () -> proposer.propose(command, deadlineNanos));
    }

    /**
     * While another site may have taken over, only changes of keys are held back. An operator can then still change
     * sites, members and users.
     */
    private <T> CompletableFuture<T> guarded(
            Command.Builder command, long deadlineNanos, Supplier<CompletableFuture<T>> work) {
        boolean changesKeys = CommandKind.of(command).changesKeys();
        if (command.hasChangeShare()
                || command.hasResolve()
                || (changesKeys && !state.shares().isEmpty())) {
            // Versions of shared keys get their clock from the command.
            command.setProposerWallMillis(proposer.wallMillis());
        }
        return changesKeys
                ? leadershipGuard.write(deadlineNanos, work)
                : leadershipGuard.afterFirstCheck(deadlineNanos, work);
    }

    @Override
    public CompletableFuture<List<Long>> appliedEverywhere(ClientId client, long responseBytes, long deadlineNanos) {
        try (ReadView view = state.acquireView()) {
            return ackTracker.await(
                    view.begunIndex(), others(view), new AckAllTracker.Caller(client, responseBytes, deadlineNanos));
        }
    }

    private List<Long> others(ReadView view) {
        return MembershipQuorumChecks.staying(view.members())
                .map(MemberRecord::getMemberId)
                .filter(id -> id != memberId)
                .toList();
    }

    @Override
    public CompletableFuture<Void> compactedOnDisk(long revision) {
        return state.compacted(revision);
    }

    @Override
    public long executedBatches() {
        return state.deduplication().position();
    }
}
