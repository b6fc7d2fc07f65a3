package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RevisionOrderCheckerTest {
    private static final Action READ = new Action.Read("k", Consistency.LINEARIZABLE);
    private final HistoryFixture store = new HistoryFixture();

    @Test
    void certificate_honestRandomHistories_areValidForBothCheckers() {
        for (long seed = 0; seed < 300; seed++) {
            HistoryFixture honest = HistoryFixture.random(seed, 60);
            assertThat(honest.certificate().problems()).as("seed %d", seed).isEmpty();
            assertThat(registers(honest).problems()).as("seed %d", seed).isEmpty();
        }
    }

    /** The checker must take linear time; anything slower would not finish this history. */
    @Test
    void certificate_ofALongHistory_isJudged() {
        HistoryFixture honest = HistoryFixture.random(1, 300_000);
        assertThat(honest.certificate().verdict()).isEqualTo(Verdict.VALID);
    }

    /** A read answered with an older state: the certificate must object if it says the old revision or the new one. */
    @Test
    void certificate_oneStaleResponseInRandomHistories_isFound() {
        int spoilt = 0;
        for (long seed = 0; seed < 300; seed++) {
            HistoryFixture store = HistoryFixture.random(seed, 60);
            SplittableRandom random = new SplittableRandom(~seed);
            int index = random.nextInt(60);
            Operation read = store.history.get(index);
            if (read.outcome() != Outcome.OK || !(read.action() instanceof Action.Read)) {
                continue;
            }
            long old = read.known().revision() - 1 - random.nextInt(3);
            List<KeyVersion> then =
                    store.log().stateAt(read.action().key(), old).stream().toList();
            if (!then.equals(read.known().versions())) {
                store.answer(index, new Response(read.known().revision(), true, then));
                assertThat(store.certificate().verdict()).as("seed %d", seed).isEqualTo(Verdict.INVALID);
                spoilt++;
            }
        }
        assertThat(spoilt).isGreaterThan(20);
    }

    @Test
    void certificate_readBehindAnAcknowledgedWrite_isStale() {
        Operation before = store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.run(READ);
        store.answer(
                2, new Response(before.known().revision(), true, store.log().scanAt("k", 2)));
        assertProblem("stale: revision 3 was answered before");
    }

    @Test
    void certificate_staleReadOfAPastState_isFine() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.run(new Action.Read("k", Consistency.STALE));
        store.answer(2, new Response(2, true, store.log().scanAt("k", 2)));
        assertThat(store.certificate().verdict()).isEqualTo(Verdict.VALID);
        store.answer(2, new Response(3, true, store.log().scanAt("k", 2)));
        assertProblem("the response differs");
    }

    @Test
    void certificate_acknowledgedWriteMissingFromTheLog_isFound() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.changes.remove(1);
        store.revision = 2;
        assertProblem("revision 3 never existed");
    }

    @Test
    void certificate_failedWriteInTheLog_isFound() {
        store.run(new Action.Write("k", "1"));
        store.outcome(0, Outcome.FAIL);
        assertProblem("reported as failed");
    }

    @Test
    void certificate_unknownWriteInTheLog_tookEffect() {
        store.run(new Action.Write("k", "1"));
        store.outcome(0, Outcome.UNKNOWN);
        store.run(READ);
        assertThat(store.certificate().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void certificate_unknownWriteBeforeItBegan_isFound() {
        store.run(new Action.Write("a", "1"));
        store.run(new Action.Write("b", "2"));
        store.run(READ);
        store.run(new Action.Write("k", "3"));
        store.outcome(3, Outcome.UNKNOWN);
        store.answer(2, new Response(4, true, store.log().scanAt("k", 4)));
        assertProblem("a write at revision 4, but 4 was answered before it began");
    }

    @Test
    void certificate_writeAppliedTwice_isFound() {
        store.run(new Action.Write("k", "1"));
        store.changes.add(new EventLog.Change(3, "k", new KeyVersion("k", "1", 2, 3, 2)));
        store.revision = 3;
        assertProblem("one write took effect 2 times");
    }

    @Test
    void certificate_revisionGivenTwice_isFound() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.answer(1, new Response(2, true, List.of()));
        assertProblem("revision 2 was given twice");
    }

    @Test
    void certificate_changeThatNobodyAskedFor_isFound() {
        store.run(new Action.Write("k", "1"));
        store.changes.add(new EventLog.Change(3, "k", null));
        store.revision = 3;
        assertProblem("no operation explains this change");
    }

    @Test
    void certificate_unknownDelete_explainsOneDelete() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Delete("k"));
        store.outcome(1, Outcome.UNKNOWN);
        assertThat(store.certificate().verdict()).isEqualTo(Verdict.VALID);
        store.run(new Action.Write("k", "2"));
        store.changes.add(new EventLog.Change(5, "k", null));
        store.revision = 5;
        assertProblem("no operation explains this change: Change[revision=5");
    }

    @Test
    void certificate_swapOnAnotherValue_isFound() {
        store.run(new Action.Write("k", "1"));
        Operation swap = store.run(new Action.CompareAndSet("k", "1", "2"));
        store.history.set(
                1,
                new Operation(
                        1,
                        swap.process(),
                        swap.node(),
                        new Action.CompareAndSet("k", "0", "2"),
                        swap.invokedNanos(),
                        swap.returnedNanos(),
                        Outcome.OK,
                        swap.response(),
                        null));
        assertProblem("a transaction took effect, but k held 1");
    }

    @Test
    void certificate_swapRefusedThoughEqual_isFound() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.CompareAndSet("k", "1", "2"));
        store.changes.remove(1);
        store.revision = 2;
        store.answer(1, new Response(2, false, store.log().scanAt("k", 2)));
        assertProblem("a transaction failed although its conditions held");
    }

    @Test
    void certificate_readAtAnOlderRevision_mustShowThatState() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.run(new Action.ReadAt("k", 2));
        store.answer(2, new Response(3, true, store.log().scanAt("k", 2)));
        assertThat(store.certificate().verdict()).isEqualTo(Verdict.VALID);
        store.answer(2, new Response(3, true, store.log().scanAt("k", 3)));
        assertProblem("at revision 2 the response differs");
    }

    @Test
    void certificate_readAtAnOlderRevisionByAMemberThatIsBehind_isStale() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.run(new Action.ReadAt("k", 2));
        store.answer(2, new Response(2, true, store.log().scanAt("k", 2)));
        assertProblem("stale: revision 3 was answered before");
    }

    @Test
    void certificate_valuesNotUnique_isUnknown() {
        store.run(new Action.Write("k", "1"));
        Operation again = store.run(new Action.Write("k", "1"), 1, 1, false);
        store.history.set(
                1,
                new Operation(
                        1, 0, 1, again.action(), again.invokedNanos(), again.returnedNanos(), Outcome.FAIL, null, "x"));
        store.changes.remove(1);
        store.revision = 2;
        CheckResult result = store.certificate();
        assertThat(result.verdict()).isNotEqualTo(Verdict.VALID);
        assertThat(result.problems()).anyMatch(text -> text.contains("written twice"));
    }

    @Test
    void log_gapOrWrongVersion_isFound() {
        store.run(new Action.Write("k", "1"));
        store.changes.add(new EventLog.Change(4, "k", new KeyVersion("k", "2", 2, 4, 3)));
        store.revision = 4;
        assertProblem("revision 3 changed nothing");
        assertProblem("expected create revision 2 and version 2");
    }

    private void assertProblem(String part) {
        CheckResult result = store.certificate();
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.problems()).anyMatch(text -> text.contains(part));
    }

    private static CheckResult registers(HistoryFixture store) {
        return new RegisterChecker(Duration.ofMinutes(1)).check(store.history, 0);
    }

    @Test
    void log_changesThatCannotBe_areFound() {
        store.run(new Action.Write("k", "1"));
        store.changes.add(new EventLog.Change(1, "a", new KeyVersion("a", "0", 1, 1, 1)));
        store.changes.add(new EventLog.Change(2, "b", null));
        store.changes.add(new EventLog.Change(2, "b", null));
        store.changes.add(new EventLog.Change(4, "a", null));
        store.revision = 3;
        assertProblem("a change at revision 1: the first one is 2");
        assertProblem("revision 2 changes a key twice");
        assertProblem("revision 2 deletes b, which was not there");
        assertProblem("revision 3 changed nothing");
        assertProblem("a change at revision 4, but the store is at 3");
    }

    @Test
    void certificate_scanThatLacksAKey_tellsWhatWasExpected() {
        store.run(new Action.Write("k0", "0"));
        store.run(new Action.Write("k1", "1"));
        store.run(new Action.Write("k2", "2"));
        store.run(new Action.Scan("k", Consistency.LINEARIZABLE));
        store.answer(3, new Response(4, true, store.log().scanAt("k", 3)));
        CheckResult result = store.certificate();
        assertThat(result.summary()).endsWith(": 4 operations against 3 revisions");
        assertThat(result.problems())
                .singleElement()
                .asString()
                .startsWith("at revision 4 the response differs, expected 3 keys, got [KeyVersion[key=k0, ")
                .contains("]: #3 process 3 on n1 ");
    }

    /** It was sent at the very moment at which the second write was answered, and is the later one in the history. */
    @Test
    void certificate_readThatBeganEarly_mayShowTheOlderState() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Write("k", "2"));
        store.run(READ);
        store.run(READ, 19, 1, false);
        store.answer(3, new Response(2, true, store.log().scanAt("k", 2)));
        assertThat(store.certificate().problems()).isEmpty();
    }

    @Test
    void certificate_acknowledgedWriteThatIsAnotherInTheLog_isFound() {
        store.run(new Action.Write("k", "1"));
        store.changes.set(0, new EventLog.Change(2, "k", new KeyVersion("k", "other", 2, 2, 1)));
        assertProblem("the log has [Change[revision=2");
    }

    @Test
    void certificate_unknownDeletes_explainTheChangesInTheOrderOfTime() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Delete("k"), 1, 1, true);
        store.run(new Action.Write("k", "2"));
        store.run(new Action.Delete("k"), 1, 1, true);
        Collections.swap(store.history, 1, 3);
        assertThat(store.certificate().problems()).isEmpty();
    }

    @Test
    void certificate_readThatEndsLast_hidesNothingThatWasAnsweredBefore() {
        store.run(READ, 1, 100, false);
        store.run(new Action.Write("k", "1"));
        store.run(READ);
        store.answer(2, new Response(1, true, List.of()));
        assertProblem("stale: revision 2 was answered before");
    }

    @Test
    void certificate_unknownDeleteThatBeganLater_explainsNothing() {
        store.run(new Action.Write("k", "1"));
        store.run(new Action.Delete("k"));
        store.outcome(1, Outcome.FAIL);
        store.run(READ);
        store.run(new Action.Delete("k"), 1, 1, true);
        assertProblem("no operation explains this change: Change[revision=3");
    }
}
