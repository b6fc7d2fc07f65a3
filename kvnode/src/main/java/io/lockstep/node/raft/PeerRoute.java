package io.lockstep.node.raft;

import java.util.List;

/**
 * Describes how to reach a member, according to the member list. A route can change, unlike the
 * {@link PeerAddress address} that identifies the member in Raft.
 *
 * @param addresses the addresses to dial, which are tried in turn. There is at least one
 * @param awaitsTls whether the member may still connect without TLS, because the cluster is in the middle of switching
 *     to TLS
 */
public record PeerRoute(List<PeerAddress> addresses, boolean awaitsTls) {
    public static final int MAX_ADDRESSES = 16;

    public PeerRoute {
        addresses = List.copyOf(addresses);
    }
}
