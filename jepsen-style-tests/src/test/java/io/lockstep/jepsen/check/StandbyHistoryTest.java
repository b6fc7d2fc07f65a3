package io.lockstep.jepsen.check;

import static io.lockstep.jepsen.check.StandbyHistoryFixture.A;
import static io.lockstep.jepsen.check.StandbyHistoryFixture.B;
import static io.lockstep.jepsen.check.StandbyHistoryFixture.created;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Consistency;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is promised of two sites, of which one follows the other, is judged as if there were one store. */
@Tag("full")
final class StandbyHistoryTest {
    private final StandbyHistoryFixture sites = new StandbyHistoryFixture();

    private CheckResult certificate(long lastRevision) {
        return RevisionOrderChecker.check(sites.history, new EventLog(sites.changes, lastRevision), 0);
    }

    @Test
    void standby_showsWholeRevisions_isValid() {
        sites.kept(2, "k1", "k2").write(A, 2, "k1", "k2");
        sites.scan(B, Consistency.STALE, 1).scan(B, Consistency.LINEARIZABLE, 2, created("k1", 2), created("k2", 2));
        assertThat(certificate(2).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void standby_showsHalfOfATransaction_isInvalid() {
        sites.kept(2, "k1", "k2").write(A, 2, "k1", "k2").scan(B, Consistency.STALE, 2, created("k1", 2));
        assertThat(certificate(2).problems()).singleElement().asString().contains("the response differs");
    }

    @Test
    void linearizableReadAtTheStandby_lacksAnAcknowledgedWrite_isInvalid() {
        sites.kept(2, "k1").write(A, 2, "k1").scan(B, Consistency.LINEARIZABLE, 1);
        assertThat(certificate(2).problems()).singleElement().asString().startsWith("stale: revision 2");
    }

    @Test
    void stalenessAtTheStandby_isBelowTheTrueOne_isInvalid() {
        sites.write(A, 2, "k1").write(A, 3, "k2").staleRead(B, 2, 9);
        assertThat(StalenessChecker.check(sites.history, 0, false).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void stalenessAtTheStandby_coversTheOldestMissingWrite_isValid() {
        sites.write(A, 2, "k1").write(A, 3, "k2").staleRead(B, 2, 10);
        assertThat(StalenessChecker.check(sites.history, 0, false).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void switch_losesAnAcknowledgedWrite_isInvalid() {
        sites.kept(2, "k1").kept(3, "k3").write(A, 2, "k1").write(A, 3, "k2").write(B, 3, "k3");
        assertThat(certificate(3).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void sites_withOtherVersionsOrHashes_differ() {
        EventLog one = new EventLog(sites.kept(2, "k1").changes, 2);
        EventLog other = new EventLog(new StandbyHistoryFixture().kept(2, "k2").changes, 2);
        assertThat(verdict(one, 7, one, 7)).isEqualTo(Verdict.VALID);
        assertThat(verdict(one, 7, one, 8)).isEqualTo(Verdict.INVALID);
        assertThat(verdict(one, 7, other, 7)).isEqualTo(Verdict.INVALID);
    }

    private static Verdict verdict(EventLog ofA, long hashOfA, EventLog ofB, long hashOfB) {
        return ConvergenceChecker.check(Map.of(
                        A,
                        new ConvergenceChecker.MemberState(ofA, hashOfA),
                        B,
                        new ConvergenceChecker.MemberState(ofB, hashOfB)))
                .verdict();
    }

    @Test
    void log_ofWatchesThatMissedSomething_isWhole() {
        List<EventLog.Change> missedTheFirst = new StandbyHistoryFixture().kept(3, "k2").changes;
        List<EventLog.Change> missedTheLast = new StandbyHistoryFixture().kept(2, "k1").changes;
        EventLog log = new PromotionHistoryRewriter(List.of()).log(List.of(missedTheFirst, missedTheLast), 3);
        assertThat(log.changes()).extracting(EventLog.Change::key).containsExactly("k1", "k2");
    }
}
