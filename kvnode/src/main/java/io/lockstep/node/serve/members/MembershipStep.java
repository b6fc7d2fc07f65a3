package io.lockstep.node.serve.members;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.proto.log.AdvanceMember;

/** One action of the leader that brings Raft's configuration closer to the member list. */
public sealed interface MembershipStep {
    /** There is nothing to do: list and configuration agree, or a member is unreachable or still catching up. */
    record Nothing() implements MembershipStep {}

    /** Proposes a command that records in the member list that a change of Raft's configuration is complete. */
    record Report(AdvanceMember step) implements MembershipStep {}

    record Change(MemberChange change, PeerAddress address, long memberId) implements MembershipStep {}

    /** Makes a learner a voter. This takes two configuration changes, because JRaft refuses to do it in one. */
    record Promote(PeerAddress address, long memberId) implements MembershipStep {}

    /** Transfers leadership, because the leader itself is being removed. */
    record HandOver(long toMemberId) implements MembershipStep {}
}
