package io.lockstep.node.raft;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The newest replicated member list that this member has applied. The list decides who may talk to this member, and at
 * which address. Raft's configuration decides who votes, and may be one step behind.
 *
 * @param members the current members, including this one unless it was removed
 * @param gone the ids of removed members; one that connects is notified of its removal
 */
public record GroupMembers(List<PeerMember> members, Set<Long> gone) {
    public GroupMembers {
        members = List.copyOf(members);
        gone = Set.copyOf(gone);
    }

    public Optional<PeerMember> find(long memberId) {
        return members.stream().filter(member -> member.memberId() == memberId).findAny();
    }
}
