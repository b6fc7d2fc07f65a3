package io.lockstep.node.serve.members;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.proto.log.AdvanceMember;

/**
 * One action of the leader that brings Raft's configuration closer to the replicated member list. The string form of a
 * step is used in log messages.
 */
public sealed interface MembershipStep {
    /** There is nothing to do: list and configuration agree, or a member is unreachable or still catching up. */
    record Nothing() implements MembershipStep {}

    /** Proposes a command that records in the member list that a change of Raft's configuration is complete. */
    record Report(AdvanceMember step) implements MembershipStep {
        @Override
        public String toString() {
            return "record that " + member(step.getMemberId()) + (step.getGone() ? " has left" : " is a voter");
        }
    }

    record Change(MemberChange change, PeerAddress address, long memberId) implements MembershipStep {
        @Override
        public String toString() {
            String action = switch (change) {
                case ADD_LEARNER -> "add the learner ";
                case REMOVE_LEARNER -> "remove the learner ";
                case ADD_VOTER -> "add the voter ";
                case REMOVE_VOTER -> "remove the voter ";
            };
            return action + (memberId == 0 ? "" : Long.toHexString(memberId) + " ") + "at " + address.hostPort();
        }
    }

    /** Makes a learner a voter. This takes two configuration changes, because JRaft refuses to do it in one. */
    record Promote(PeerAddress address, long memberId) implements MembershipStep {
        @Override
        public String toString() {
            return "promote " + member(memberId) + " at " + address.hostPort();
        }
    }

    /** Transfers leadership, because the leader itself is being removed. */
    record HandOver(long toMemberId) implements MembershipStep {
        @Override
        public String toString() {
            return "transfer leadership to " + member(toMemberId);
        }
    }

    private static String member(long id) {
        return "member " + Long.toHexString(id);
    }
}
