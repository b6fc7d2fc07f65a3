package io.lockstep.node.raft.leadership;

import static io.lockstep.node.raft.leadership.SimulatedPreVote.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.leadership.FailoverRules.Contact;
import io.lockstep.node.raft.leadership.FailoverRules.Moment;
import io.lockstep.node.raft.leadership.SimulatedPreVote.Network;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverRulesTest {
    private static final int SEEDS = 500;
    private static final List<String> SURVIVORS = List.of("d", "c", "b", "a");

    private final FailoverRules rules = new FailoverRules("b", at(TIMEOUT).nanos());

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void preVote_onAGoodNetwork_isPassedByOneMember_mostlyAtOnce(int voters) {
        List<SimulatedPreVote> runs = crashes(voters, new Network(4, 0)).toList();

        assertThat(undecidedAt(voters == 3 ? 130 : TIMEOUT / 4, runs))
                .isLessThanOrEqualTo(voters == 3 ? 0 : SEEDS / 40);
        assertThat(runs).allMatch(run -> run.runUntil(TIMEOUT / 4).size() <= 1);
        assertThat(undecidedAt(TIMEOUT, runs)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void preVote_withLostLateAndRepeatedMessages_isPassedButNotByTwoAtFirst(int voters) {
        List<SimulatedPreVote> runs = crashes(voters, new Network(60, 15)).toList();

        assertThat(runs).allMatch(run -> run.runUntil(TIMEOUT / 4).size() <= 1);
        assertThat(undecidedAt(2 * TIMEOUT, runs)).as("left to JRaft's timers").isLessThan(SEEDS / 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void preVote_ofAMinority_isNeverPassedAndEnds(int voters) {
        SimulatedPreVote run = new SimulatedPreVote(voters, new Network(60, 15), 0);
        run.followers.subList(0, voters / 2).forEach(SimulatedPreVote.Follower::loseLeader);

        assertThat(run.runUntil(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void turns_ofTheSecondMember_beginAfterTheFirstAndSlowDown() {
        rules.onLeaderLost(List.of("a", "b"), at(0));

        assertThat(IntStream.range(0, 400).filter(millis -> rules.takeTurn(at(millis))))
                .containsExactly(10, 30, 70, 150, 250, 350);
    }

    @Test
    void loss_afterALeaderIsHeardOrANewTermOrTwoTimeouts_isOver() {
        rules.onLeaderLost(SURVIVORS, at(0));

        assertThat(rules.isLeaderLost(at(1_999))).isTrue();
        assertThat(List.of(new Moment(new Contact(1, 5), 9), new Moment(new Contact(2, 0), 9), at(2_000)))
                .noneMatch(rules::isLeaderLost);
        assertThat(rules.onLeaderLost(SURVIVORS, at(3_000))).isFalse();
    }

    @Test
    void loss_atALearner_isIgnored() {
        assertThat(rules.onLeaderLost(List.of("a", "c"), at(0))).isFalse();
    }

    @Test
    void member_thatBacksACandidate_helpsNobodyElseForAWhile() {
        rules.onLeaderLost(SURVIVORS, at(0));

        assertThat(rules.grants("a", true, at(5))).isTrue();
        assertThat(rules.takeTurn(at(60))).isFalse();
        assertThat(rules.countsGrantOf("a", at(20))).isFalse();
        assertThat(rules.grants("a", true, at(200))).isTrue();
        assertThat(rules.grants("c", false, at(254))).isFalse();
        assertThat(rules.grants("c", false, at(255))).isTrue();
    }

    @Test
    void member_thatGoesFirst_asksAtOnceButYieldsIfItDoesNotWin() {
        rules.onLeaderLost(SURVIVORS, at(0));

        assertThat(rules.grants("c", true, at(5))).isFalse();
        assertThat(rules.takeTurn(at(5))).isTrue();
        assertThat(rules.grants("c", true, at(250))).isTrue();
    }

    private static long undecidedAt(long millis, List<SimulatedPreVote> runs) {
        return runs.stream().filter(run -> run.runUntil(millis).isEmpty()).count();
    }

    private static Stream<SimulatedPreVote> crashes(int voters, Network network) {
        return IntStream.range(0, SEEDS).mapToObj(seed -> {
            SimulatedPreVote run = new SimulatedPreVote(voters, network, seed);
            run.followers.forEach(follower -> run.at(run.random.nextInt(60), follower::loseLeader));
            return run;
        });
    }

    private static Moment at(long millis) {
        return new Moment(new Contact(1, 0), millis * 1_000_000);
    }
}
