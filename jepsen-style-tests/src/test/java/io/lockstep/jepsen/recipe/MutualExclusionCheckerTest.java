package io.lockstep.jepsen.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Times are in seconds. The capacity is 3, and a writer takes all of it. */
@Tag("full")
final class MutualExclusionCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final int WRITER = 3;
    private static final int READER = 1;

    private final List<LockOrPermitHold> holds = new ArrayList<>();
    private final List<EventLog.Change> log = new ArrayList<>();

    private void hold(
            String holder, int share, long revision, double from, double to, LockOrPermitHold.FencedWrite... marks) {
        holds.add(new LockOrPermitHold(
                "rw", holder, share, WRITER, revision, (long) (from * SECOND), (long) (to * SECOND), List.of(marks)));
    }

    private static LockOrPermitHold.FencedWrite mark(String value, FencedWriteOutcome outcome, double answered) {
        return new LockOrPermitHold.FencedWrite(value, outcome, (long) (answered * SECOND));
    }

    private void logged(long revision, String value) {
        String key = LockOrPermitHold.fencedKeyOf("rw");
        log.add(new EventLog.Change(revision, key, new KeyVersion(key, value, 2, revision, revision - 1)));
    }

    private CheckResult check(double driftSeconds) {
        return MutualExclusionChecker.check(holds, new EventLog(log, 100), (long) (driftSeconds * SECOND));
    }

    private CheckResult check() {
        return check(0);
    }

    @Test
    void check_readersTogetherAndThenAWriter_isValid() {
        hold("a", READER, 5, 1, 3, mark("a.0", FencedWriteOutcome.DONE, 2));
        hold("b", READER, 6, 2, 3);
        hold("c", WRITER, 9, 3.1, 4, mark("c.0", FencedWriteOutcome.UNKNOWN, 4));
        logged(7, "a.0");
        logged(10, "c.0");
        assertThat(check().problems()).isEmpty();
        assertThat(check().summary()).startsWith("rw: 3 holds, at most 3 of 3;");
    }

    @Test
    void check_writerWithAReader_isInvalid() {
        hold("a", READER, 5, 1, 3);
        hold("b", WRITER, 9, 2, 4);
        assertThat(check().problems()).singleElement().asString().startsWith("too many at once by time: a,");
    }

    @Test
    void check_oneMoreThanThereArePermits_isInvalid() {
        hold("a", READER, 5, 1, 5);
        hold("b", READER, 6, 2, 5);
        hold("c", READER, 7, 3, 5);
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        hold("d", READER, 8, 4, 5);
        assertThat(check().problems()).singleElement().asString().contains("a,", "b,", "c,", "d,");
    }

    /** Its holder did not learn that the write succeeded, and thinks that it lost the lock before. */
    @Test
    void check_markOfAFormerHolderAfterTheNextOneHasTheLock_isInvalid() {
        hold("a", WRITER, 5, 1, 2, mark("a.0", FencedWriteOutcome.UNKNOWN, 9));
        hold("b", WRITER, 8, 3, 4);
        logged(7, "a.0");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        log.clear();
        logged(9, "a.0");
        assertThat(check().problems()).singleElement().asString().startsWith("too many at once by revision: a,");
    }

    @Test
    void check_marksThatTheLogKnowsOtherwise_areInvalid() {
        hold("a", WRITER, 5, 1, 2, mark("a.0", FencedWriteOutcome.DONE, 2), mark("a.1", FencedWriteOutcome.REFUSED, 2));
        logged(6, "a.1");
        assertThat(check().problems()).hasSize(2).allMatch(problem -> problem.contains("but the log says otherwise"));
    }

    @Test
    void check_markRefusedWhileHeld_isInvalidUnlessClocksDiffer() {
        hold("a", WRITER, 5, 1, 4, mark("a.0", FencedWriteOutcome.REFUSED, 3.5));
        assertThat(check().problems()).singleElement().asString().contains("but it was held even later");
        assertThat(check(0.75).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_nextHolderAsEarlyAsAFastClockAllows_isValid() {
        hold("a", WRITER, 5, 1, 4);
        hold("b", WRITER, 6, 3.5, 5);
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check(0.75).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_noHold_isUnknown() {
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
