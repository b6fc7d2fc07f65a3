package io.lockstep.node.raft;

/** The id and peer address of one member of the group. */
public record PeerMember(long memberId, PeerAddress address) {
    /** Returns the member id in hexadecimal, the form that users see everywhere, as in etcd. */
    public String idText() {
        return Long.toHexString(memberId);
    }
}
