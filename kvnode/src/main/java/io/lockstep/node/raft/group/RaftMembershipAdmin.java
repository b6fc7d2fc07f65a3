package io.lockstep.node.raft.group;

import com.alipay.sofa.jraft.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.node.raft.jraft.ProposalStatusClassifier;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.timing.StepTracker;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.node.raft.transport.ReplicationProgress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the leader read and change the Raft configuration, and reports the replication progress of the other members.
 * Any thread may call the methods. They never wait for the network, but some of them wait for JRaft's lock.
 */
public final class RaftMembershipAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMembershipAdmin.class);

    private final GroupContext context;
    private final PeerTransport transport;

    RaftMembershipAdmin(GroupContext context, PeerTransport transport) {
        this.context = context;
        this.transport = transport;
    }

    /** Returns the voters and learners; empty unless this member leads. Takes JRaft's locks: avoid on hot paths. */
    public Optional<RaftMembers> configuration() {
        RaftNode node = context.lifecycle().running();
        return node == null ? Optional.empty() : node.configuration().current();
    }

    /**
     * Makes one change to the configuration, on the leader. Completes once it is committed. Fails if it was refused, or
     * if its outcome is unknown.
     */
    public CompletableFuture<Void> change(MemberChange change, PeerAddress member) {
        RaftNode node = context.lifecycle().running();
        if (node == null) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED));
        }
        context.view().members().members().stream()
                .filter(known -> known.address().equals(member))
                .findAny()
                .flatMap(known -> transport.progress(known.memberId()))
                .ifPresent(ReplicationProgress::begin);
        CompletableFuture<Void> result = new CompletableFuture<>();
        context.background().execute(() -> {
            try {
                node.configuration().change(change, member, status -> end(result, change, member, status));
                if (change == MemberChange.ADD_VOTER) {
                    // JRaft may miss the new voter's first response, and then waits for its response to the next entry
                    // (JRaft #1282). This appends an empty one, because an idle cluster has no other.
                    context.view().configurationChanged();
                }
            } catch (IllegalArgumentException | IllegalStateException e) {
                // JRaft throws if the change has already been made, or if another change is in progress.
                result.completeExceptionally(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
            }
        });
        return result;
    }

    private void end(CompletableFuture<Void> result, MemberChange change, PeerAddress member, Status status) {
        if (status.isOk()) {
            context.view().configurationChanged();
            result.complete(null);
        } else {
            LOG.info("membership change {} failed for member {}: {}", change, member.hostPort(), status);
            result.completeExceptionally(ProposalStatusClassifier.classify(status));
        }
    }

    /** Whether JRaft holds its lock while it waits for the disk, as it does to write a vote. Takes no lock. */
    public boolean isLockedByDisk() {
        RaftNode node = context.lifecycle().node();
        return node != null && StepTracker.isBusy(node.voteWrites().stepCounter());
    }

    /** Whether the given member is reachable from this one now. */
    public boolean reaches(long memberId) {
        return memberId == context.config().me().memberId() || transport.isUsable(memberId);
    }

    /** Whether this node is at an address that the member list lacks, and therefore takes no part in the cluster. */
    public boolean isUnlisted() {
        return transport.ownAddress().isUnlisted();
    }

    /** Whether the given member is at most two election timeouts behind this leader, however many entries that is. */
    public boolean keepsUp(long memberId) {
        long sinceNanos =
                System.nanoTime() - 2 * context.config().electionTimeout().toNanos();
        return progress(memberId)
                .filter(progress -> progress.hasAllCommittedAt(sinceNanos))
                .isPresent();
    }

    /** Returns the progress of replication to the given member; empty if there is no link to that member. */
    public Optional<ReplicationProgress> progress(long memberId) {
        return transport.progress(memberId);
    }
}
