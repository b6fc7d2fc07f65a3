package io.lockstep.jepsen.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LockCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final String LOCK = "l/lock-0";

    private final List<LockHold> holds = new ArrayList<>();
    private final List<EventLog.Change> log = new ArrayList<>();

    /** The lease is asked for at 0 s and lasts for 3 s. */
    private LockCheckerTest() {
        hold(2, 0, 1, 2, new LockHold.Write("2.0", LockHold.Outcome.DONE));
        logged("2.0");
    }

    private void hold(long token, double leased, double acquired, double released, LockHold.Write... writes) {
        holds.add(new LockHold(
                LOCK,
                token,
                (long) (leased * SECOND),
                (long) (acquired * SECOND),
                (long) (released * SECOND),
                List.of(writes)));
    }

    private void logged(String value) {
        long revision = log.size() + 2L;
        String key = LockParticipant.protectedBy(LOCK);
        log.add(new EventLog.Change(revision, key, new KeyVersion(key, value, 2, revision, revision - 1)));
    }

    private CheckResult check() {
        return check(0);
    }

    private CheckResult check(double clockDrift) {
        CheckerTolerances tolerances = TestTolerances.of(List.of(), true, clockDrift, List.of());
        return LockChecker.check(holds, new EventLog(log, log.size() + 1L), tolerances);
    }

    @Test
    void check_oneAfterTheOther_isValid() {
        hold(5, 1, 2.1, 3, new LockHold.Write("5.0", LockHold.Outcome.DONE));
        logged("5.0");
        assertThat(check().verdict()).as(check().toString()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_acquiredBeforeTheRelease_isInvalid() {
        hold(5, 1, 1.5, 3);
        assertThat(check().problems()).singleElement().asString().startsWith("acquired 0.500 s before");
    }

    @Test
    void check_acquiredAsSoonAsAFastClockAllows_isValid() {
        holds.clear();
        log.clear();
        hold(2, 0, 1, 9);
        hold(5, 1, 2.5, 3);
        assertThat(check().problems()).singleElement().asString().startsWith("acquired 0.500 s before");
        assertThat(check(0.25).verdict()).isEqualTo(Verdict.VALID);
    }

    /** The first holder sleeps: its lease ends at 3 s, but it releases the lock only at 9 s. */
    @Test
    void check_acquiredOnceTheLeaseCanHaveEnded_isCountedAndValid() {
        holds.clear();
        hold(2, 0, 1, 9, new LockHold.Write("2.0", LockHold.Outcome.DONE));
        hold(5, 1, 3.1, 4);
        assertThat(check().verdict()).as(check().toString()).isEqualTo(Verdict.VALID);
        assertThat(check().summary()).contains("2 holds, 1 overlaps of two holders");
    }

    @Test
    void check_writeOfAFormerHolderAfterTheNextOnes_isInvalid() {
        logged("5.0");
        logged("2.1");
        assertThat(check().problems()).singleElement().asString().startsWith("holder 2 wrote after holder 5 had");
    }

    @Test
    void check_writesThatTheLogKnowsOtherwise_areInvalid() {
        hold(
                5,
                1,
                2.1,
                4,
                new LockHold.Write("5.0", LockHold.Outcome.DONE),
                new LockHold.Write("5.1", LockHold.Outcome.REFUSED),
                new LockHold.Write("5.2", LockHold.Outcome.UNKNOWN));
        logged("5.1");
        assertThat(check().problems()).hasSize(2).allMatch(problem -> problem.contains("but the log says otherwise"));
    }

    @Test
    void check_noHold_isUnknown() {
        holds.clear();
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_writesOfOneHolderAndOneRefusedAfterALongSleep_areValidAndCounted() {
        hold(
                5,
                1,
                1.99,
                9,
                new LockHold.Write("5.0", LockHold.Outcome.DONE),
                new LockHold.Write("5.1", LockHold.Outcome.DONE),
                new LockHold.Write("5.2", LockHold.Outcome.REFUSED));
        logged("5.0");
        logged("5.1");
        Collections.reverse(holds);
        assertThat(check().verdict()).as(check().toString()).isEqualTo(Verdict.VALID);
        assertThat(check().summary()).isEqualTo("2 holds, 1 overlaps of two holders, 1 writes refused after a loss");
    }

    @Test
    void check_twoHoldersWithOneToken_isInvalid() {
        hold(2, 1, 2, 3);
        assertThat(check().problems()).singleElement().asString().startsWith("two holders with one token");
        assertThat(check().summary()).contains(" 0 overlaps ");
    }

    @Test
    void check_writeRefusedBeforeTheLockCanHaveBeenLost_isInvalid() {
        hold(5, 1, 2.1, 3, new LockHold.Write("5.0", LockHold.Outcome.REFUSED));
        assertThat(check().problems()).singleElement().asString().startsWith("lost 1.000 s early");
    }
}
