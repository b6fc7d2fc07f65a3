package io.lockstep.node.raft.leadership;

import static io.lockstep.node.raft.leadership.SimulatedFault.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Runs the real policy, timeouts and rules of failover around a model of JRaft, with two faults at once. {@link LeadershipRun} has the
 * invariants. The named pairs have tighter bounds. {@code -Dleadership.seeds=100000} runs more seeds.
 */
class LeadershipSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("leadership.seeds", Boolean.getBoolean("lockstep.soak") ? 100_000 : 1_000);
    private static final int SEEDS_OF_A_PAIR = 30;

    @Test
    void twoRandomFaults_keepAllInvariants() {
        assertThat(LongStream.range(0, SEEDS)
                        .parallel()
                        .filter(seed -> randomRun(seed).check().term() > 1)
                        .count())
                .as("runs in which leadership has moved")
                .isBetween(SEEDS / 5L, SEEDS * 4L / 5);
    }

    @Test
    void follower_thatPausesWhileAnotherIsDown_electsItsFormerLeaderSoon() {
        assertThat(runs(3, fault(Kind.CRASH, 3, 0, 1_000, NEVER), fault(Kind.PAUSE, 2, 0, 3_000, 5_000)))
                .allSatisfy(run -> assertThat(run.outageMillis).as("the outage").isLessThanOrEqualTo(3_000));
    }

    @Test
    void leader_thatIsCutOffAfterAShortPause_isReplacedAsFastAsAny() {
        assertThat(runs(3, fault(Kind.PAUSE, 1, 0, 1_000, 1_600), fault(Kind.ISOLATION, 1, 0, 4_600, NEVER)))
                .allSatisfy(run -> assertThat(run.outageMillis).as("the outage").isLessThanOrEqualTo(1_500));
    }

    @Test
    void leader_withoutVotersButWithACongestedLearner_stepsDown() {
        var faults = List.of(
                fault(Kind.THIN_LINK, 1, 4, 1_000, NEVER),
                fault(Kind.CRASH, 2, 0, 4_000, NEVER),
                fault(Kind.CRASH, 3, 0, 4_000, NEVER));
        assertThat(new LeadershipRun(3, faults, 0).check().lonelyMillis).isBetween(500L, 1_500L);
    }

    @Test
    void transfer_thatFailsWhileCpuIsShort_blocksWritesForOneTimeout() {
        var faults = List.of(
                fault(Kind.SHORT_OF_CPU, 1, 0, 1_000, NEVER),
                fault(Kind.PAUSE, 2, 0, 3_000, NEVER),
                fault(Kind.OPERATOR, 1, 2, 3_500, NEVER));
        assertThat(new LeadershipRun(3, faults, 0).check().transferMillis).isBetween(900L, 1_500L);
    }

    @Test
    void transfer_toAVoterWhoseDiskHangsAsItArrives_costsAnElection() {
        assertThat(runs(3, fault(Kind.HUNG_DISK, 2, 0, 2_055, NEVER), fault(Kind.OPERATOR, 1, 2, 2_054, NEVER)))
                .allMatch(run -> run.term() > 2 && run.outageMillis <= 3_000);
    }

    @Test
    void leader_thatHasLostAReplicator_skipsAStalledVoter() {
        assertThat(runs(
                        5,
                        fault(Kind.STUCK_APPLY, 2, 0, 1_000, NEVER),
                        fault(Kind.LOST_REPLICATOR, 1, 5, 1_000, NEVER)))
                .allSatisfy(
                        run -> assertThat(run.cluster.member(3).raft.leads()).isTrue());
    }

    @Test
    void leader_withAHungDiskThatReachesOnlyOneVoter_isReplaced() {
        assertThat(runs(3, fault(Kind.CUT_LINK, 1, 3, 1_000, NEVER), fault(Kind.HUNG_DISK, 1, 0, 2_000, NEVER)))
                .allSatisfy(run -> assertThat(run.outageMillis).as("the outage").isLessThanOrEqualTo(10_500));
    }

    @Test
    void leader_withAHungDiskAndADamagedFollower_isReplacedByTheThird() {
        assertThat(runs(3, fault(Kind.DAMAGE, 2, 0, 1_000, NEVER), fault(Kind.HUNG_DISK, 1, 0, 2_000, NEVER)))
                .allSatisfy(run -> assertThat(run.outageMillis).as("the outage").isLessThanOrEqualTo(2_500))
                .allMatch(run -> run.cluster.member(3).raft.leads());
    }

    @Test
    void twoMembers_withAWrongMtu_leaveLeadershipToTheOthers() {
        assertThat(runs(5, fault(Kind.WRONG_MTU, 1, 0, 1_000, NEVER), fault(Kind.WRONG_MTU, 2, 0, 2_000, NEVER)))
                .allMatch(run -> run.term() <= 3);
    }

    @Test
    void leader_whosePortIsBlocked_handsOverOnce() {
        SimulatedFault blocked = fault(Kind.BLOCKED_PORT, 1, 0, 2_000, NEVER);
        assertThat(List.of(runs(3, blocked), runs(5, blocked, fault(Kind.CRASH, 2, 0, 1_000, NEVER))))
                .allSatisfy(runs -> assertThat(runs).allMatch(run -> run.outageMillis <= 2_000 && run.term() == 2));
    }

    @Test
    void leader_whosePortIsBlocked_delaysExpiriesWithinASecond_unlessNobodyCouldReplaceIt() {
        SimulatedFault blocked = fault(Kind.BLOCKED_PORT, 1, 0, 2_000, NEVER);
        SimulatedCluster whole = new SimulatedCluster(3, List.of(blocked), 0);
        whole.runUntil(2_000);
        assertThat(whole.member(1).driver.delaysExpiries).isFalse();
        whole.runUntil(3_000);
        assertThat(whole.member(1).driver.delaysExpiries).isTrue();
        assertThat(runs(3, blocked, fault(Kind.CRASH, 2, 0, 1_000, NEVER)))
                .noneMatch(run -> run.cluster.member(1).driver.delaysExpiries);
    }

    @Test
    void leader_thatAMinorityCannotDial_keepsLeading() {
        SimulatedFault one = fault(Kind.BLOCKED_DIAL, 1, 2, 1_000, NEVER);
        assertThat(runs(3, one)).allMatch(run -> run.term() == 1);
        assertThat(runs(5, one, fault(Kind.BLOCKED_DIAL, 1, 3, 1_000, NEVER))).allMatch(run -> run.term() == 1);
    }

    @Test
    void leader_whosePortIsBlocked_keepsLeadingIfNobodyElseCanWin() {
        SimulatedFault blocked = fault(Kind.BLOCKED_PORT, 1, 0, 3_000, NEVER);
        assertThat(runs(3, blocked, fault(Kind.CRASH, 2, 0, 3_000, NEVER))).allMatch(run -> run.term() == 1);
        assertThat(runs(3, blocked, fault(Kind.CUT_LINK, 2, 3, 1_000, NEVER))).allMatch(run -> run.term() == 1);
    }

    @Test
    void formerLeader_whosePortIsBlocked_asksForNoVotesUntilItIsOpen() {
        assertThat(runs(3, fault(Kind.BLOCKED_PORT, 1, 0, 1_000, NEVER)))
                .allMatch(run -> run.cluster.member(1).asksForNoVotes());
        assertThat(runs(3, fault(Kind.BLOCKED_PORT, 1, 0, 1_000, 5_000)))
                .noneMatch(run -> run.cluster.member(1).asksForNoVotes());
    }

    private static SimulatedFault fault(Kind kind, int member, int other, long fromMillis, long untilMillis) {
        return new SimulatedFault(kind, member, other, fromMillis, untilMillis);
    }

    private static List<LeadershipRun> runs(int voters, SimulatedFault... faults) {
        return LongStream.range(0, SEEDS_OF_A_PAIR)
                .mapToObj(seed -> new LeadershipRun(voters, List.of(faults), seed).check())
                .toList();
    }

    static LeadershipRun randomRun(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        int voters = random.nextInt(3) == 0 ? 5 : 3;
        return new LeadershipRun(voters, List.of(randomFault(random, voters), randomFault(random, voters)), seed);
    }

    /** Half of the faults hit the first leader. */
    private static SimulatedFault randomFault(SplittableRandom random, int voters) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        int member = random.nextBoolean() ? 1 : random.nextInt(2, voters + 2);
        int other = (member + random.nextInt(voters)) % (voters + 1) + 1;
        long from = random.nextLong(1_000, 6_000);
        boolean lasts = kind == Kind.CRASH || kind == Kind.STOP || kind.movesLeadership() || random.nextBoolean();
        return fault(kind, member, other, from, lasts ? NEVER : from + random.nextLong(300, 7_000));
    }
}
