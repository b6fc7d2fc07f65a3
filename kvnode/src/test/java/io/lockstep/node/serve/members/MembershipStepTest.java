package io.lockstep.node.serve.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.proto.log.AdvanceMember;
import org.junit.jupiter.api.Test;

class MembershipStepTest {
    @Test
    void text_forTheLog_isWordsWithIdsAsKvPrintsThem() {
        PeerAddress address = new PeerAddress("b", 2380, 1);
        AdvanceMember gone =
                AdvanceMember.newBuilder().setMemberId(255).setGone(true).build();

        assertThat(new MembershipStep.Change(MemberChange.ADD_LEARNER, address, -1))
                .hasToString("add the learner ffffffffffffffff at b:2380");
        assertThat(new MembershipStep.Change(MemberChange.REMOVE_VOTER, address, 0))
                .hasToString("remove the voter at b:2380");
        assertThat(new MembershipStep.Promote(address, 255)).hasToString("promote member ff at b:2380");
        assertThat(new MembershipStep.Report(gone)).hasToString("record that member ff has left");
        assertThat(new MembershipStep.HandOver(255)).hasToString("transfer leadership to member ff");
    }
}
