package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class StalenessCheckerTest {
    private static final long MILLI = 1_000_000;

    private final List<Operation> history = new ArrayList<>();

    private void write(long revision, long acknowledgedMillis) {
        add(new Action.Write("k", "v" + revision), new Response(revision, true, List.of()), 0, acknowledgedMillis);
    }

    private void read(Consistency consistency, long revision, long stalenessMillis, long sentMillis) {
        add(
                new Action.Read("k", consistency),
                new Response(revision, true, List.of(), stalenessMillis),
                sentMillis,
                sentMillis + 1);
    }

    private void add(Action action, Response response, long invokedMillis, long returnedMillis) {
        int index = history.size();
        history.add(new Operation(
                index, index, 1, action, invokedMillis * MILLI, returnedMillis * MILLI, Outcome.OK, response, null));
    }

    private Verdict verdict() {
        return StalenessChecker.check(history, 0, false).verdict();
    }

    @Test
    void check_responseLacksAWriteOlderThanItsBound_isInvalid() {
        write(2, 100);
        write(3, 200);
        read(Consistency.STALE, 2, 99, 300);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
        assertThat(StalenessChecker.check(history, 0, false).problems().get(0)).contains("at most 99 ms", "revision 3");
    }

    @Test
    void check_responseLacksOnlyWritesYoungerThanItsBound_isValid() {
        write(2, 100);
        write(3, 200);
        read(Consistency.STALE, 2, 100, 300);
        read(Consistency.STALE, 3, 0, 300);
        read(Consistency.STALE, 1, 250, 300);
        assertThat(verdict()).isEqualTo(Verdict.VALID);
        assertThat(StalenessChecker.check(history, 0, false).summary())
                .contains("proven: median 100 ms", "true: median 100 ms");
    }

    @Test
    void check_writesAcknowledgedOutOfOrder_countByTheHighest() {
        write(5, 100);
        write(4, 150);
        read(Consistency.STALE, 4, 10, 300);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_linearizableReadLacksAWrite_isInvalid() {
        write(2, 100);
        read(Consistency.LINEARIZABLE, 1, 0, 101);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_boundedReadBeyondItsBound_isInvalid() {
        read(Consistency.BOUNDED, 1, Consistency.BOUND_MILLIS + 1, 2_000);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_boundedReadWithoutAProof_isInvalidAndAStaleOneIsNot() {
        read(Consistency.STALE, 1, Response.UNPROVEN, 2_000);
        assertThat(verdict()).isEqualTo(Verdict.VALID);
        read(Consistency.BOUNDED, 1, Response.UNPROVEN, 2_000);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_revisionReadBehindItsRevision_isInvalid() {
        add(new Action.ReadSince("k", 5), new Response(4, true, List.of(), 7), 10, 11);
        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_acceptedWrite_isNoAcknowledgementOfItsRevision() {
        Response accepted =
                new Response(9, true, List.of(), Response.UNPROVEN, new Response.Acknowledged(false, List.of()));
        add(new Action.Write("k", "v", Ack.ACCEPTED), accepted, 10, 11);
        read(Consistency.STALE, 1, 0, 300);
        assertThat(verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_clockBeyondWhatIsAllowedFor_onlyCountsResponsesThatLied() {
        write(2, 100);
        read(Consistency.STALE, 1, 50, 300);
        CheckResult result = StalenessChecker.check(history, 0, true);
        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.summary()).contains("BOUNDS NOT JUDGED", ": 1 responses were staler");
        read(Consistency.BOUNDED, 2, Response.UNPROVEN, 400);
        assertThat(StalenessChecker.check(history, 0, true).verdict())
                .as("what hangs on no clock is judged all the same")
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_readsThatProveNothing_areCounted() {
        read(Consistency.STALE, 1, Response.UNPROVEN, 10);
        read(Consistency.STALE, 1, Response.UNPROVEN, 10);
        read(Consistency.LINEARIZABLE, 1, Response.UNPROVEN, 10);
        Action lost = new Action.Read("k", Consistency.STALE);
        history.add(new Operation(3, 3, 1, lost, 10, 11, Outcome.UNKNOWN, null, "deadline"));
        assertThat(StalenessChecker.check(history, 0, false).summary())
                .isEqualTo("no bound was reported for 2 reads that may be stale");
    }

    @Test
    void ages_readThatMayBeStale_tellsWhatWasProvenAndWhatIsTrue() {
        write(2, 100);
        read(Consistency.STALE, 1, 50, 300);
        read(Consistency.LINEARIZABLE, 2, 0, 300);
        assertThat(StalenessChecker.ages(history)).containsExactly(new StalenessChecker.Age(300 * MILLI, 50, 200));
        assertThat(StalenessChecker.check(history, 0, false).problems())
                .singleElement()
                .asString()
                .contains("and is 200.000 ms");
    }

    @Test
    void check_boundsThatAreJustKept_areValid() {
        add(new Action.ReadSince("k", 5), new Response(5, true, List.of(), 7), 10, 11);
        read(Consistency.BOUNDED, 5, Consistency.BOUND_MILLIS, 2_000);
        assertThat(verdict()).isEqualTo(Verdict.VALID);
    }
}
