package io.lockstep.node.raft.transport;

import com.google.protobuf.Message;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.proto.peer.Call;
import java.util.Collections;
import java.util.List;

/**
 * Keeps a node out of its cluster until it is known to be at its member's address.
 *
 * <p><b>Problem.</b> A copy of a stopped member's data directory has that member's identity. If it took part, its
 * clients would change the real cluster, and the original would be refused as an older copy.
 *
 * <p><b>Rule.</b> The address is confirmed if the node advertises one that its member list has, or the one with which
 * the member joined. It is also confirmed once a peer connects, because this node's list may be out of date, and its
 * settings may not name the address at which it is reached. Until then, the node announces no address, so peers dial
 * only what they know from the cluster. It also sends nothing but {@link PeerMessenger#MEMBER_LIST} calls. It therefore
 * gets no entries, casts no votes, and can't be elected by others.
 *
 * <p>A confirmation lasts until the node stops, because an operator may update the list before the member moves.
 */
public final class OwnAddressGuard {
    private final RaftConfig config;

    /** Set by event loops and the apply thread, read by all sending threads and those that serve clients. */
    private volatile boolean isConfirmed;

    /** Written and read like the field above. It confirms nothing, because the log may still add members. */
    private volatile boolean isAlone;

    OwnAddressGuard(RaftConfig config) {
        this.config = config;
        onMembers(config.cluster().members());
    }

    void onMembers(GroupMembers members) {
        List<PeerAddress> own = config.port().advertised();
        isAlone = members.members().size() == 1;
        PeerRoute listed = members.routeTo(config.me());
        if (own.contains(config.me().address()) || !Collections.disjoint(own, listed.addresses())) {
            isConfirmed = true;
        }
    }

    void onReached() {
        isConfirmed = true;
    }

    /** Whether the settings name an address, nothing has confirmed it, and the cluster has other members. */
    public boolean isUnlisted() {
        return !isConfirmed && !isAlone && !config.port().advertised().isEmpty();
    }

    List<PeerAddress> announced() {
        return isConfirmed ? config.port().advertised() : List.of();
    }

    boolean withholds(Message request) {
        return !isConfirmed && !(request instanceof Call call && call.getKind().equals(PeerMessenger.MEMBER_LIST));
    }
}
