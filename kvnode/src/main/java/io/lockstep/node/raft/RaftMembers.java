package io.lockstep.node.raft;

import java.util.Set;

/** The Raft configuration: the voters, and the learners, which only receive the log. */
public record RaftMembers(Set<PeerAddress> voters, Set<PeerAddress> learners) {
    public RaftMembers {
        voters = Set.copyOf(voters);
        learners = Set.copyOf(learners);
    }

    public boolean has(PeerAddress member) {
        return voters.contains(member) || learners.contains(member);
    }
}
