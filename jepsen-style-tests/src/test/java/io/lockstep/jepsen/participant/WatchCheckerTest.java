package io.lockstep.jepsen.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.RequestedCompaction;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.EventLog.Change;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
class WatchCheckerTest {
    private static final KeyVersion A2 = new KeyVersion("w/a", "one", 2, 2, 1);
    private static final KeyVersion A3 = new KeyVersion("w/a", "two", 2, 3, 2);
    private static final KeyVersion B3 = new KeyVersion("w/b", "two", 3, 3, 1);
    private static final Change PUT_A = new Change(2, "w/a", A2);
    private static final Change BOTH_A = new Change(3, "w/a", A3);
    private static final Change BOTH_B = new Change(3, "w/b", B3);
    private static final Change ELSEWHERE = new Change(4, "x", new KeyVersion("x", "x", 4, 4, 1));
    private static final Change DELETE_A = new Change(5, "w/a", null);
    private static final EventLog LOG = new EventLog(List.of(PUT_A, BOTH_A, BOTH_B, ELSEWHERE, DELETE_A), 5);
    private static final WatchSpec ALL = WatchSpec.allBelow("w/");

    private static WatchMessage.ReceivedEvent seen(Change change, KeyVersion before) {
        return new WatchMessage.ReceivedEvent(change, before);
    }

    private static WatchMessage.Events events(long revision, WatchMessage.ReceivedEvent... events) {
        return new WatchMessage.Events(revision, 0, List.of(events));
    }

    private static WatchMessage.Created created(long from, long revision) {
        return new WatchMessage.Created(1, from, revision);
    }

    private static final WatchMessage.Events FIRST = events(2, seen(PUT_A, null));
    private static final WatchMessage.Events SECOND = events(3, seen(BOTH_A, A2), seen(BOTH_B, null));
    private static final WatchMessage.Events LAST = events(5, seen(DELETE_A, A3));

    private static CheckResult check(WatchSpec spec, WatchMessage... messages) {
        return check(List.of(new WatchRecord("w", spec, 5, List.of(messages))));
    }

    private static CheckResult check(List<WatchRecord> records) {
        return WatchChecker.check(records, LOG, TestTolerances.of(List.of(), true, 0, List.of()));
    }

    @Test
    void check_eachEventOnceOverABrokenStream_isValid() {
        CheckResult result = check(
                ALL,
                created(1, 2),
                FIRST,
                new WatchMessage.Progress(2),
                new WatchMessage.Broken("gone"),
                created(3, 4),
                events(4, seen(BOTH_B, null), seen(BOTH_A, A2)),
                new WatchMessage.Progress(4),
                LAST,
                new WatchMessage.Progress(5),
                new WatchMessage.Progress(5));
        assertThat(result.verdict()).as(result.toString()).isEqualTo(Verdict.VALID);
        assertThat(result.summary()).isEqualTo("1 watches, 4 events, resumed 1 times, 4 progress notifications");
    }

    @Test
    void check_fromNowOn_owesOnlyWhatComesLater() {
        assertThat(check(ALL, created(0, 3), LAST).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(ALL, created(0, 2), LAST).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_filtersAndOneKey_oweOnlyWhatWasAskedFor() {
        WatchSpec deletes = new WatchSpec("w/", true, false, true, false);
        assertThat(check(deletes, created(1, 2), events(5, seen(DELETE_A, null)))
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(deletes, created(1, 2), events(2, seen(PUT_A, null))).verdict())
                .isEqualTo(Verdict.INVALID);
        WatchSpec key = new WatchSpec("w/b", false, true, true, false);
        assertThat(check(key, created(1, 2), events(3, seen(BOTH_B, null))).verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void check_shortWatch_mayEndBeforeTheLog() {
        WatchRecord record = new WatchRecord("s", ALL, 0, List.of(created(1, 2), FIRST));
        assertThat(check(List.of(record)).verdict()).isEqualTo(Verdict.VALID);
    }

    /** A write took effect after its client had stopped waiting. */
    @Test
    void check_changeBehindWhatItWasGivenTimeFor_mayBeLeftOut() {
        List<WatchMessage> messages = List.of(created(1, 2), FIRST, SECOND);
        assertThat(check(List.of(new WatchRecord("w", ALL, 4, messages))).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(List.of(new WatchRecord("w", ALL, 5, messages))).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_noEventAtAll_isUnknown() {
        WatchRecord record = new WatchRecord("s", ALL, 0, List.of(created(1, 2)));
        assertThat(check(List.of(record)).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_whatWasBefore_mayBeMissingOnlyOnceACompactionReachedTheChange() {
        assertThat(checkWithoutBefore(3, 9)).isEqualTo(Verdict.VALID);
        assertThat(checkWithoutBefore(4, 9)).isEqualTo(Verdict.VALID);
        assertThat(checkWithoutBefore(2, 9)).isEqualTo(Verdict.INVALID);
        assertThat(checkWithoutBefore(3, 10)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_serverThatForgetsTheFirstValueBefore_isExcusedForTheFirstResponseAlone() {
        CheckerTolerances forgetful = TestTolerances.of(List.of(), false, 0, List.of());
        WatchMessage.Events first = events(3, seen(BOTH_A, null), seen(BOTH_B, null));
        WatchMessage.Events last = events(5, seen(DELETE_A, null));
        List<WatchMessage> messages = List.of(created(3, 3), first, LAST);
        assertThat(WatchChecker.check(List.of(new WatchRecord("w", ALL, 5, messages)), LOG, forgetful)
                        .verdict())
                .isEqualTo(Verdict.VALID);
        List<WatchMessage> later = List.of(created(3, 3), first, last);
        assertThat(WatchChecker.check(List.of(new WatchRecord("w", ALL, 5, later)), LOG, forgetful)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    /** The watch receives a change of revision 3 at time 10, without the previous value. */
    private static Verdict checkWithoutBefore(long compacted, long sentNanos) {
        WatchMessage.Events without = new WatchMessage.Events(3, 10, List.of(seen(BOTH_A, null), seen(BOTH_B, null)));
        WatchRecord record = new WatchRecord("w", ALL, 0, List.of(created(3, 3), without));
        return WatchChecker.check(
                        List.of(record),
                        LOG,
                        TestTolerances.of(List.of(new RequestedCompaction(compacted, sentNanos)), true, 0, List.of()))
                .verdict();
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                fault("missed in between", messages -> messages.remove(SECOND)),
                fault("missed at the end", messages -> messages.remove(LAST)),
                fault("told twice", messages -> messages.add(2, FIRST)),
                fault("told out of order", messages -> {
                    messages.remove(FIRST);
                    messages.add(2, FIRST);
                }),
                fault("half a revision", messages -> messages.set(2, events(3, seen(BOTH_A, A2)))),
                fault("a revision in two answers", messages -> {
                    messages.set(2, events(3, seen(BOTH_A, A2)));
                    messages.add(3, events(3, seen(BOTH_B, null)));
                }),
                fault("another value", messages -> messages.set(1, events(2, seen(new Change(2, "w/a", A3), null)))),
                fault("another value before", messages -> messages.set(3, events(5, seen(DELETE_A, A2)))),
                fault("no value before", messages -> messages.set(3, events(5, seen(DELETE_A, null)))),
                fault("what was not asked for", messages -> messages.add(3, events(4, seen(ELSEWHERE, null)))),
                fault("what never happened", messages -> messages.add(events(6, seen(new Change(6, "w/c", B3), null)))),
                fault("by a member that is behind", messages -> messages.set(3, events(4, seen(DELETE_A, A3)))),
                fault("progress that overtakes an event", messages -> messages.add(2, new WatchMessage.Progress(3))),
                fault("progress that goes back", messages -> messages.add(new WatchMessage.Progress(4))),
                fault("progress that never was", messages -> messages.add(new WatchMessage.Progress(6))),
                fault("again after a broken stream", messages -> {
                    messages.add(new WatchMessage.Broken("gone"));
                    messages.add(created(5, 5));
                    messages.add(LAST);
                }),
                fault("cancelled", messages -> messages.add(new WatchMessage.Canceled(1, ""))),
                fault("cancelled behind what it was told", messages -> messages.add(new WatchMessage.Canceled(3, ""))),
                fault(
                        "another value beside the right one",
                        messages ->
                                messages.set(1, events(2, seen(new Change(2, "w/a", A3), null), seen(PUT_A, null)))),
                fault("created in the future", messages -> messages.set(0, created(1, 9))),
                fault("never created", List::clear));
    }

    private static Arguments fault(String name, Consumer<List<WatchMessage>> change) {
        return Arguments.of(name, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void check_oneFault_isInvalid(String name, Consumer<List<WatchMessage>> change) {
        List<WatchMessage> messages = new ArrayList<>(List.of(created(1, 2), FIRST, SECOND, LAST));
        assertThat(check(ALL, messages.toArray(WatchMessage[]::new)).verdict()).isEqualTo(Verdict.VALID);
        change.accept(messages);
        WatchRecord good = new WatchRecord("good", ALL, 5, List.of(created(1, 2), FIRST, SECOND, LAST));
        CheckResult result = check(List.of(good, new WatchRecord(name, ALL, 5, messages)));
        assertThat(result.verdict()).as(result.toString()).isEqualTo(Verdict.INVALID);
        assertThat(result.problems()).hasSize(1);
    }

    private static Verdict checkShort(WatchMessage... messages) {
        return check(List.of(new WatchRecord("s", ALL, 0, List.of(messages)))).verdict();
    }

    @Test
    void check_shortWatch_isJudgedUpToItsEnd() {
        assertThat(checkShort(created(1, 1), FIRST)).isEqualTo(Verdict.VALID);
        assertThat(checkShort(created(1, 5), FIRST)).isEqualTo(Verdict.VALID);
        assertThat(checkShort(created(1, 6))).isEqualTo(Verdict.INVALID);
        assertThat(checkShort(FIRST)).as("never created").isEqualTo(Verdict.INVALID);
        assertThat(checkShort(created(1, 2), FIRST, new WatchMessage.Progress(3)))
                .isEqualTo(Verdict.INVALID);
    }

    private static CheckResult checkAfterCompactionTo(long revision, WatchSpec spec, WatchMessage... messages) {
        CheckerTolerances tolerances =
                TestTolerances.of(List.of(new RequestedCompaction(revision, 0)), true, 0, List.of());
        return WatchChecker.check(List.of(new WatchRecord("w", spec, 5, List.of(messages))), LOG, tolerances);
    }

    @Test
    void check_whatItAskedForIsForgotten_continuesWithTheRest() {
        WatchMessage.Canceled at3 = new WatchMessage.Canceled(3, "compacted");
        assertThat(checkAfterCompactionTo(3, ALL, created(1, 5), at3, created(3, 5), SECOND, LAST)
                        .verdict())
                .isEqualTo(Verdict.VALID);
        WatchSpec key = new WatchSpec("w/b", false, true, true, false);
        WatchMessage.Canceled at4 = new WatchMessage.Canceled(4, "compacted");
        assertThat(checkAfterCompactionTo(4, key, created(1, 5), at4, created(4, 5))
                        .verdict())
                .as("nothing is left to be told")
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_cancelledForACompactionThatNobodyAskedFor_isInvalid() {
        WatchMessage.Canceled at3 = new WatchMessage.Canceled(3, "compacted");
        assertThat(checkAfterCompactionTo(2, ALL, created(1, 5), at3, created(3, 5), SECOND, LAST)
                        .problems())
                .anyMatch(problem -> problem.contains("that nobody asked for"));
    }

    @Test
    void check_wrongWatch_tellsWhatIsWrong() {
        assertThat(check(ALL, created(1, 2), FIRST).problems())
                .singleElement()
                .asString()
                .endsWith(" and 2 more");
        assertThat(check(ALL, created(1, 2), FIRST, SECOND, LAST, new WatchMessage.Progress(5), LAST)
                        .problems())
                .singleElement()
                .asString()
                .endsWith("after a progress notification for revision 5");
    }
}
