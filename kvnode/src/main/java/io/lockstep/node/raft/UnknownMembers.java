package io.lockstep.node.raft;

/**
 * Decides whether to answer a node that claims to be a member and is not in the member list.
 *
 * <p>The claim may be true: after a crash, the list on disk may be older than the log. So the node is let in as long as
 * the log names other members, and the list is read again once the log is replayed.
 *
 * <p>But a single-member cluster cannot gain a member without this node. If an unknown member connects to its leader,
 * which knows everybody it has ever added, this node has lost its disk and bootstrapped a second time. Two clusters
 * with one identity would then answer clients, so this node stops.
 */
final class UnknownMembers {
    private final GroupContext context;

    UnknownMembers(GroupContext context) {
        this.context = context;
    }

    /** Whether the unlisted node may be a member. Waits for JRaft's lock. A node that is refused retries. */
    boolean mayBelong(PeerMember guest) {
        RaftNode node = context.life().running();
        if (node == null) {
            return false;
        }
        if (!node.configuration().isAlone()) {
            return true;
        }
        // Read the list after Raft's configuration: a member that has left the latter is listed as removed by then.
        boolean isRemoved = context.view().members().gone().contains(guest.memberId());
        if (context.view().leads() && !isRemoved) {
            RaftConfig config = context.config();
            context.stopForGood(config.title() + " has bootstrapped the cluster "
                    + Long.toHexString(config.cluster().id())
                    + " a second time: " + guest.idText() + " at "
                    + guest.address().hostPort() + " was a member before; " + Bootstrap.REMEDY);
        }
        return false;
    }
}
