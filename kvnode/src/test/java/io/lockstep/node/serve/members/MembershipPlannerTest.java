package io.lockstep.node.serve.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.MemberRecord.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Members 1, 2 and 3 vote, and 1 leads. */
class MembershipPlannerTest {
    private static MemberRecord member(long id, Stage stage) {
        return MemberRecord.newBuilder().setMemberId(id).setStage(stage).build();
    }

    private static PeerAddress address(MemberRecord member) {
        return new PeerAddress("host", (int) member.getMemberId(), 0);
    }

    private static MembershipStep next(List<MemberRecord> list, Set<Long> alive) {
        RaftMembers raft = new RaftMembers(
                list.stream().map(MembershipPlannerTest::address).collect(Collectors.toSet()), Set.of());
        MembershipPlanner.PeerStatus peers =
                new MembershipPlanner.PeerStatus(1, alive::contains, alive::contains, Comparator.reverseOrder());
        return MembershipPlanner.next(list, raft, MembershipPlannerTest::address, peers);
    }

    private static MembershipStep removal(MemberRecord member) {
        return new MembershipStep.Change(MemberChange.REMOVE_VOTER, address(member), member.getMemberId());
    }

    @Test
    void memberThatLeaves_whileTheRestIsNoMajority_staysUntilItIs() {
        MemberRecord leaving = member(3, Stage.LEAVING);
        List<MemberRecord> list = List.of(member(1, Stage.SETTLED), member(2, Stage.SETTLED), leaving);
        assertThat(next(list, Set.of(3L))).isInstanceOf(MembershipStep.Nothing.class);
        assertThat(next(list, Set.of(2L, 3L))).isEqualTo(removal(leaving));
    }

    @Test
    void deadMemberThatLeaves_goesBeforeOneThatIsNeeded() {
        MemberRecord dead = member(2, Stage.LEAVING);
        MemberRecord needed = member(3, Stage.LEAVING);
        assertThat(next(List.of(member(1, Stage.SETTLED), dead, needed), Set.of(3L)))
                .isEqualTo(removal(dead));
        assertThat(next(List.of(member(1, Stage.SETTLED), needed), Set.of(3L))).isEqualTo(removal(needed));
    }
}
