package io.lockstep.jepsen.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.DataLoss;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.participant.TimelineHistory.Event;
import io.lockstep.jepsen.participant.TimelineHistory.Hold;
import io.lockstep.jepsen.participant.TimelineHistory.Watched;
import io.lockstep.jepsen.participant.TimelineHistory.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Write n is sent at the time 10 n. Each history begins with writes 1 and 2, and may lose data just after them. */
@Tag("full")
final class TimelineHistoryTest {
    private static final DataLoss RESTORE = new DataLoss(25, false);
    private static final DataLoss WIPE = new DataLoss(25, true);

    private final List<Write> writes = new ArrayList<>(List.of(write(1, 0, 2), write(2, 1, 3)));
    private final List<Hold> holds = new ArrayList<>();
    private final List<Watched> watches = new ArrayList<>();

    private static Write write(long id, long parent, long revision) {
        return new Write(id, parent, revision, 10 * id, 10 * id + 1);
    }

    private void watch(long startedNanos, long awaited, boolean failed, int... ids) {
        List<Event> events = Arrays.stream(ids)
                .mapToObj(id -> new Event(id, id < 0 ? 50 : writes.get(id - 1).revision()))
                .toList();
        watches.clear();
        watches.add(new Watched(startedNanos, events, awaited, failed));
    }

    private List<String> objections(DataLoss... losses) {
        return new TimelineHistory(writes, holds, watches, List.of(losses), List.of())
                .check().stream()
                        .filter(result -> result.verdict() != Verdict.VALID)
                        .map(CheckResult::checker)
                        .toList();
    }

    @Test
    void revision_reused_isValidOnlyAfterAWipe() {
        writes.add(write(3, 0, 3));

        assertThat(objections(RESTORE)).containsExactly("revisions");
        assertThat(objections(WIPE)).isEmpty();
        assertThat(objections(new DataLoss(5, true), RESTORE)).containsExactly("revisions");
    }

    @Test
    void revision_reusedByAWriteThatOnlyAWatchSaw_isInvalid() {
        writes.add(write(3, 1, 0));
        watches.add(new Watched(26, List.of(new Event(3, 3)), 0, false));

        assertThat(objections(RESTORE)).containsExactly("revisions");
    }

    @Test
    void token_notHigherThanAnEarlierOne_isValidOnlyAfterAWipe() {
        holds.addAll(List.of(new Hold(7, 10, 11), new Hold(9, 20, 21)));
        assertThat(objections()).isEmpty();

        holds.add(new Hold(9, 30, 31));
        assertThat(objections(RESTORE)).containsExactly("fencing tokens");
        assertThat(objections(WIPE)).isEmpty();
    }

    @Test
    void token_lowerInADelayedResponse_isValid() {
        holds.addAll(List.of(new Hold(7, 10, 40), new Hold(9, 20, 21)));

        assertThat(objections()).isEmpty();
    }

    @Test
    void watch_acrossALoss_mustFailIfItSawALostWrite() {
        writes.add(write(3, 1, 1_000));

        watch(5, 3, false, 1, 3);
        assertThat(objections(RESTORE)).isEmpty();
        watch(5, 3, true, 1, 2);
        assertThat(objections(RESTORE)).isEmpty();
        watch(5, 3, false, 1, 2, 3);
        assertThat(objections(RESTORE)).containsExactly("watches");
        assertThat(objections(WIPE)).containsExactly("watches");
        watch(5, 3, false, 1, 2);
        assertThat(objections(RESTORE)).containsExactly("watches");
    }

    @Test
    void watch_skipsAWrite_isValidOnlyIfThatWasSentBeforeItsStart() {
        writes.add(write(3, 2, 4));

        watch(15, 3, false, 2, 3);
        assertThat(objections()).isEmpty();
        watch(5, 3, false, 2, 3);
        assertThat(objections()).containsExactly("watches");
        watch(5, 3, true, 1, 3);
        assertThat(objections()).containsExactly("watches");
    }

    @Test
    void writes_thatBranch_areValidOnlyAtALoss() {
        writes.add(write(3, 1, 1_000));

        assertThat(objections(RESTORE)).isEmpty();
        assertThat(objections()).containsExactly("leading site");

        // The old site returns after a promotion, and acknowledges a write.
        writes.add(write(4, 2, 4));
        assertThat(objections(RESTORE)).containsExactly("leading site");
    }

    @Test
    void write_buildsOnOneWithUnknownOutcome_isValid() {
        writes.addAll(List.of(write(3, 2, 0), write(4, 2, 0), write(5, 3, 5)));

        assertThat(objections()).isEmpty();
    }

    @Test
    void drillsWrite_readOrWatched_isInvalid() {
        writes.add(write(3, -1, 0));
        watch(5, 0, true, 1, 2, -1);

        assertThat(objections()).containsExactly("watches", "leading site");
    }
}
