package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.raft.PeerAddress;

/**
 * Translates between our addresses and JRaft's names for members: host, port and incarnation, separated by colons.
 *
 * <p>The colons of an IPv6 address become underscores, because JRaft can't fetch a snapshot from an address in
 * brackets. So the underscores of a host name become tildes, which {@link PeerAddress} does not accept.
 */
public final class PeerIds {
    private PeerIds() {}

    public static PeerId of(PeerAddress address) {
        return new PeerId(address.host().replace('_', '~').replace(':', '_'), address.port(), address.incarnation());
    }

    public static PeerAddress address(PeerId peer) {
        return new PeerAddress(peer.getIp().replace('_', ':').replace('~', '_'), peer.getPort(), peer.getIdx());
    }

    static String text(PeerAddress address) {
        return of(address).toString();
    }

    /** The address by which JRaft asks for a connection. */
    static String endpoint(PeerAddress address) {
        return of(address).getEndpoint().toString();
    }
}
