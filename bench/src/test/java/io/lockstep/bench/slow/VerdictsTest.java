package io.lockstep.bench.slow;

import static io.lockstep.bench.slow.Outcome.Verdict.MET;
import static io.lockstep.bench.slow.Outcome.Verdict.MISSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.bench.load.LoadResult;
import io.lockstep.harness.cluster.ProbeLoad;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class VerdictsTest {
    private static final double NEVER = Double.POSITIVE_INFINITY;

    @Test
    void elections_withOneLateTry_missWhateverTheMedian() {
        assertThat(ElectionTime.judge(List.of(1.0, 2.0, 10.0)).verdict()).isEqualTo(MET);
        assertThat(ElectionTime.judge(List.of(1.0, 2.0, 10.1)).verdict()).isEqualTo(MISSED);
        assertThat(ElectionTime.judge(List.of(1.0, NEVER, 2.0)))
                .isEqualTo(new Outcome(MISSED, "2 of 3 in time; median 2.00 s, longest over 15 s", 2));
    }

    @Test
    void renewedLeases_ofWhichOneEnded_miss() {
        assertThat(RenewedLeases.judge(0).verdict()).isEqualTo(MET);
        assertThat(RenewedLeases.judge(1).verdict()).isEqualTo(MISSED);
    }

    @ParameterizedTest
    @CsvSource({
        "9.9,3,true,MISSED",
        "10,3,true,MET",
        "15,3,true,MET",
        "15.1,3,true,MISSED",
        "12.1,0,true,MISSED",
        "11,3,false,MISSED"
    })
    void deadHolder_withATtlOfTenSeconds_mustEndBetweenBothBounds(
            double seconds, double outage, boolean ended, Outcome.Verdict expected) {
        List<LeaseExpiryTime.Life> lives =
                List.of(new LeaseExpiryTime.Life(5, 6, 0, true), new LeaseExpiryTime.Life(10, seconds, outage, ended));
        assertThat(LeaseExpiryTime.judge(lives, 3).verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"40,8,0,MET", "5,8.1,0,MISSED", "5,4,1,MISSED", "Infinity,4,0,MISSED"})
    void handover_withHealthyPutsOfFourMillis_needsAMoveAndFastPuts(
            double seconds, double putMillis, long failed, Outcome.Verdict expected) {
        assertThat(Handover.judge(seconds, putMillis, 4, failed).verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,1,MET", "1,0,MISSED", "0,100,FAILED"})
    void steadyLeader_afterAHundredPuts_needsTheSameTermAndARealLoad(
            long terms, long failed, Outcome.Verdict expected) {
        LoadResult.Latency latency = new LoadResult.Latency(1, 1, 1, 1, 1, 1);
        LoadResult puts = new LoadResult("put", 1, 0, 1, 10, 100, 10, latency, Map.of("UNAVAILABLE", failed), null, 0);
        assertThat(LeaderStability.judge(terms, puts).verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"100,2,MET", "101,0,MISSED", "0,3,MISSED"})
    void throttledMembers_withManyFailedCallsOrTerms_miss(long failed, long terms, Outcome.Verdict expected) {
        assertThat(ThrottledService.judge("", calls(failed, 0, 20), terms).verdict())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"10,15,0,MET", "11,16,0,MISSED", "5,6,0,MISSED", "1,6,1,MISSED"})
    void overload_afterItsEnd_needsAnEarlyAndLastingRecoveryAndAllLeases(
            int lastFailureSeconds, int seconds, long endedLeases, Outcome.Verdict expected) {
        assertThat(OverloadRecovery.judge("", calls(1, lastFailureSeconds, seconds), endedLeases, 0)
                        .verdict())
                .isEqualTo(expected);
    }

    private static ProbeLoad.Result calls(long failed, int lastFailureSeconds, int seconds) {
        return new ProbeLoad.Result(
                6_000,
                failed,
                "",
                0,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofSeconds(lastFailureSeconds),
                Duration.ofSeconds(seconds));
    }

    @Test
    void burst_withADropOrARefusal_missesTheRequirementOrTheAim() {
        assertThat(PutBurst.judge(1, 0, 1, 0).verdict()).isEqualTo(MISSED);
        assertThat(verdicts(Situation.BURST_LEADER, PutBurst.judge(1, 1, 0, 0), PutBurst.judge(9, 0, 0, 0)))
                .contains(": met;")
                .endsWith(": not reached");
    }

    @Test
    void farLoads_withARefusalOrWithoutResponses_miss() {
        assertThat(WanPerformance.judgePuts(102.4, 0)).isEqualTo(new Outcome(MET, "10.0 MiB/s, 0 failed", 10));
        assertThat(WanPerformance.judgeReads(300, 0))
                .isEqualTo(new Outcome(MET, "median 2.00 round trips, 0 failed", 2));
        assertThat(List.of(
                        WanPerformance.judgePuts(100, 1),
                        WanPerformance.judgePuts(0, 0),
                        WanPerformance.judgeReads(150, 1),
                        WanPerformance.judgeReads(0, 0)))
                .extracting(Outcome::verdict)
                .containsOnly(MISSED);
    }

    @Test
    void thinLink_withFewBytesButStillBehind_missesTheAimToo() {
        assertThat(verdicts(Situation.CATCHUP_THIN_LINK, CatchUp.judgeThinLink(true, 35, 44, 40)))
                .isEqualTo("must be: it catches up: met; aim: at most 1.2 times the bytes: reached");
        assertThat(verdicts(Situation.CATCHUP_THIN_LINK, CatchUp.judgeThinLink(false, 75, 10, 40)))
                .contains("MISSED")
                .endsWith(": not reached");
    }

    @Test
    void aim_relativeToThePeer_isJudgedOnlyWithItsFigure() {
        Outcome fast = CatchUp.judgeSnapshot(true, 2, 30);
        Outcome behind = CatchUp.judgeSnapshot(false, 1, 30);
        assertThat(verdicts(Situation.CATCHUP_FAR_SNAPSHOT, fast, behind)).endsWith("rate: reached");
        assertThat(verdicts(Situation.CATCHUP_FAR_SNAPSHOT, behind, fast))
                .contains("MISSED")
                .endsWith("rate: not reached");
        assertThat(verdicts(Situation.CATCHUP_FAR_SNAPSHOT, fast, Outcome.failed("no start")))
                .endsWith("rate");
        assertThat(verdicts(Situation.CATCHUP_FAR_SNAPSHOT, fast)).endsWith("rate");
    }

    private static String verdicts(Situation situation, Outcome... outcomes) {
        return new SituationTable(Collections.nCopies(outcomes.length, "system")).add(situation, List.of(outcomes));
    }

    @Test
    void table_withAMissedAimAndAPeerThatMisses_passes() {
        SituationTable table = new SituationTable(List.of("lockstep", "etcd"));
        table.add(
                Situation.ELECTION_ONE_SLOW,
                List.of(ElectionTime.judge(List.of(9.0)), ElectionTime.judge(List.of(1.0, 1.0, NEVER))));

        assertThat(table.allMet()).isTrue();
        assertThat(table.text().toString()).contains("median: not reached");
    }

    @ParameterizedTest
    @CsvSource({"MISSED", "FAILED"})
    void table_withOneBadRow_failsAndKeepsTheOthers(Outcome.Verdict bad) {
        SituationTable table = new SituationTable(List.of("lockstep"));
        table.add(Situation.FAR_PUTS, List.of(new Outcome(bad, "bad", Double.NaN)));
        table.add(Situation.LEASES_NO_MAJORITY, List.of(RenewedLeases.judge(0)));

        assertThat(table.allMet()).isFalse();
        assertThat(table.text().toString()).contains("no call fails: " + bad, "no lease ends: met");
    }

    @Test
    void named_ofGroupsAndLabels_selectsEachOnceInTheTablesOrder() {
        assertThat(Situation.named(List.of("steady", "far-puts", "steady-all-slow")))
                .containsExactly(Situation.FAR_PUTS, Situation.STEADY_ALL_SLOW, Situation.STEADY_FULL_LOAD);
        assertThat(Situation.named(List.of("all"))).containsExactly(Situation.values());
    }
}
