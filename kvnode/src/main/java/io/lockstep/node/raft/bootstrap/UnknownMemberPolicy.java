package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;

/**
 * Decides whether to accept a node that claims to be a member but is not in this node's member list.
 *
 * <p>The claim may be true, because after a crash the member list on disk may be older than the log. So if the log
 * shows that the cluster has other members, the unknown node is accepted for now. The member list is read again once
 * the log has been replayed.
 *
 * <p>A cluster of one is different. Only this node could have added a member, so it would know that member. The claim
 * then means that this node has forgotten its past: it has lost its disk and bootstrapped again, or its disk was rolled
 * back to a time when it was alone. Two clusters with the same identity would serve clients (a split brain), so this
 * node stops.
 */
public final class UnknownMemberPolicy {
    private final GroupContext context;

    public UnknownMemberPolicy(GroupContext context) {
        this.context = context;
    }

    /** Whether the unlisted node may be a member. Waits for JRaft's lock. A node that is refused retries. */
    public boolean mayBelong(PeerMember guest) {
        RaftNode node = context.lifecycle().running();
        if (node == null) {
            return false;
        }
        if (!node.configuration().isAlone()) {
            return true;
        }
        // Read the list last: a member that has left Raft's configuration is listed as removed by then, and a leader
        // has applied every addition.
        if (context.view().leads() && !knows(context.view().members(), guest)) {
            RaftConfig config = context.config();
            PermanentStop.stop(
                    context,
                    config.title() + " has bootstrapped the cluster "
                            + Long.toHexString(config.cluster().id())
                            + " a second time, or its disk was rolled back to when it was alone: " + guest.idText()
                            + " at "
                            + guest.address().hostPort() + " is a member that it does not know; "
                            + BootstrapProtocol.REMEDY);
        }
        return false;
    }

    private static boolean knows(GroupMembers list, PeerMember guest) {
        return list.removed().contains(guest.memberId())
                || list.find(guest.memberId()).isPresent();
    }
}
