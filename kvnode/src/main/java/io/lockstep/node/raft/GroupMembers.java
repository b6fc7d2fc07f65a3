package io.lockstep.node.raft;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The newest version of the replicated member list that this member has applied.
 *
 * <p>The list determines which nodes may talk to this member, and at which addresses they are reached. It does not
 * determine who votes. That is decided by the Raft configuration, which may lag one change behind the list.
 *
 * @param members the current members, including this member unless it was removed
 * @param removed the ids of removed members. If a removed member connects, it is notified of its removal
 * @param routes the addresses to dial, by member id. A member that has no route is dialed at the address that
 *     identifies it in Raft
 */
public record GroupMembers(List<PeerMember> members, Set<Long> removed, Map<Long, PeerRoute> routes) {
    public GroupMembers {
        members = List.copyOf(members);
        removed = Set.copyOf(removed);
        routes = Map.copyOf(routes);
    }

    public GroupMembers(List<PeerMember> members, Set<Long> removed) {
        this(members, removed, Map.of());
    }

    public PeerRoute routeTo(PeerMember member) {
        PeerRoute route = routes.get(member.memberId());
        return route == null ? new PeerRoute(List.of(member.address()), false) : route;
    }

    public Optional<PeerMember> find(long memberId) {
        return members.stream().filter(member -> member.memberId() == memberId).findAny();
    }
}
