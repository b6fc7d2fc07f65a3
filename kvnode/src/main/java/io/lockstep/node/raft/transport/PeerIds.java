package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.raft.PeerAddress;

/**
 * Translates between a {@link PeerAddress} and JRaft's id of a member. JRaft's id consists of the host, the port and
 * the incarnation, separated by colons.
 *
 * <p>The colons within an IPv6 address are replaced with underscores, because JRaft can't fetch a snapshot from an
 * address in brackets. To keep the translation reversible, the underscores in a host name are replaced with tildes. A
 * real host never contains a tilde, because {@link PeerAddress} rejects it.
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
