package io.lockstep.node.raft;

/**
 * The id of one member of the Raft group, and the address that identifies the member in Raft. The member may have moved
 * since it got that address; {@link GroupMembers#routeTo} returns its current addresses.
 */
public record PeerMember(long memberId, PeerAddress address) {
    /** Returns the member id in hexadecimal, the form that users see everywhere, as in etcd. */
    public String idText() {
        return Long.toHexString(memberId);
    }
}
