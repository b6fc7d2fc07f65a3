package io.lockstep.node.serve.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LostMemberReplacementTest {
    private static final long ABSENCE_NANOS = 10;

    private final LostMemberReplacement replacement = new LostMemberReplacement(Duration.ofNanos(ABSENCE_NANOS));
    private final Map<Long, MemberRecord> members = new TreeMap<>();
    private final Set<Long> gone = new HashSet<>();
    private final Set<Long> down = new HashSet<>(Set.of(1L));
    private final JoinRequest.Builder request = JoinRequest.newBuilder()
            .setPeerUrl("https://n1:2380")
            .setName("n1")
            .setNonce(7)
            .setMaxFeatureLevel(2);
    private long nowNanos;

    private void founders(int count) {
        for (long id = 1; id <= count; id++) {
            members.put(
                    id,
                    MemberRecord.newBuilder()
                            .setMemberId(id)
                            .setName("n" + id)
                            .addPeerUrls("http://n" + id + ":2380")
                            .build());
        }
    }

    private void change(long id, UnaryOperator<MemberRecord.Builder> change) {
        members.computeIfPresent(
                id, (key, member) -> change.apply(member.toBuilder()).build());
    }

    /** Sends a request as the node would, and stores the lost member from the reply. Time passes between requests. */
    private Optional<LostMemberReplacement.Step> ask() {
        LostMemberReplacement.ClusterState clusterState = new LostMemberReplacement.ClusterState(
                List.copyOf(members.values()), gone, id -> !down.contains(id), 2);
        Optional<LostMemberReplacement.Step> step = replacement.next(request.build(), clusterState, nowNanos);
        nowNanos += ABSENCE_NANOS / 2;
        step.map(LostMemberReplacement.Step::reply)
                .filter(JoinReply::hasLost)
                .ifPresent(reply -> request.setLost(reply.getLost()));
        return step;
    }

    /** Sends a few requests, and returns the first command that they cause. */
    private Optional<Command> command() {
        return Stream.generate(this::ask)
                .limit(5)
                .flatMap(Optional::stream)
                .flatMap(step -> Stream.ofNullable(step.command()))
                .findFirst();
    }

    @Test
    void lostLearner_isNamedRemovedAndAddedOnceWithoutRaisingTheLevel() {
        founders(3);
        change(1, member -> member.setLearner(true));

        assertThat(ask().orElseThrow().reply().getLost().getMemberId()).isEqualTo(1);
        assertThat(ask().orElseThrow().command())
                .as("it has not been absent for long")
                .isNull();
        Command remove = command().orElseThrow();
        assertThat(remove.getRemoveMember().getMemberId()).isEqualTo(1);
        change(1, member -> member.setStage(MemberRecord.Stage.LEAVING));
        assertThat(command()).isEmpty();
        members.remove(1L);
        gone.add(1L);
        Command add = command().orElseThrow();
        assertThat(add.getAddMember().getPeerUrlsList()).containsExactly("https://n1:2380");
        assertThat(add.getAddMember().getLearner()).isTrue();
        assertThat(command()).as("after a crash, the same member is added").contains(add);
        assertThat(List.of(remove, add))
                .allMatch(command -> command.getByCluster() && FeatureLevel.neededBy(command) == FeatureLevel.FLOOR);

        gone.add(add.getAddMember().getMemberId());
        assertThat(ask()).as("an operator has removed the successor").isEmpty();
    }

    @Test
    void member_thatStillAnswersNowAndThen_isNotRemoved() {
        founders(3);
        for (int round = 0; round < 5; round++) {
            down.clear();
            assertThat(ask().orElseThrow().reply().getRefusal()).contains("still runs");
            down.add(1L);
            assertThat(ask().orElseThrow().command()).isNull();
        }
    }

    @Test
    void member_isRemovedOnlyWhileAMajorityOfTheOthersIsReachable() {
        founders(5);
        down.addAll(Set.of(2L, 3L));
        assertThat(command()).isEmpty();

        down.remove(3L);
        change(3, member -> member.setStage(MemberRecord.Stage.JOINING));
        assertThat(command()).isEmpty();

        change(3, member -> member.setStage(MemberRecord.Stage.SETTLED));
        assertThat(command()).isPresent();
    }

    @Test
    void node_withAnotherNameOrOlderSoftware_removesNobody() {
        founders(3);
        request.setName("n4");
        assertThat(ask().orElseThrow().reply().getRefusal()).contains("is named \"n1\", not \"n4\"");
        assertThat(command()).isEmpty();

        request.setName("n1").setMaxFeatureLevel(1);
        assertThat(ask().orElseThrow().reply().getTryAgain()).isFalse();
        assertThat(command()).isEmpty();
    }

    @Test
    void node_thatWasJustAddedOrRemovedByAnOperator_replacesNobody() {
        founders(3);
        change(1, member -> member.setIncarnation(1));
        assertThat(ask()).isEmpty();
        change(1, member -> member.setClaimedBy(request.getNonce()));
        assertThat(ask()).isEmpty();

        members.remove(1L);
        gone.add(1L);
        assertThat(ask()).isEmpty();
    }
}
