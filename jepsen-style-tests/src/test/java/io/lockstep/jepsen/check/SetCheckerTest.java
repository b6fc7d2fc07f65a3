package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class SetCheckerTest {
    private static final Action SCAN = new Action.Scan("s/", Consistency.LINEARIZABLE);
    private final HistoryFixture store = new HistoryFixture();

    @BeforeEach
    void addTwoAndScanTwice() {
        store.run(new Action.Write("s/0", "0"));
        store.run(new Action.Write("s/1", "1"));
        store.run(SCAN);
        store.run(SCAN);
    }

    private CheckResult check() {
        return SetChecker.check(store.history, "s/", 0);
    }

    private void scanShows(int index, String... keys) {
        List<KeyVersion> versions = new ArrayList<>();
        for (String key : keys) {
            versions.add(new KeyVersion(key, "", 2, 2, 1));
        }
        store.answer(index, new Response(3, true, versions));
    }

    @Test
    void set_everythingShown_isValid() {
        assertThat(check()).isEqualTo(new CheckResult("set", Verdict.VALID, "2 elements, 2 scans", List.of()));
    }

    @Test
    void set_elementMissingAtTheEnd_isLost() {
        scanShows(3, "s/0");
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check().problems()).anyMatch(text -> text.startsWith("lost: #1"));
    }

    @Test
    void set_elementMissingInBetween_isStale() {
        scanShows(2, "s/0");
        assertThat(check().problems()).anyMatch(text -> text.startsWith("stale: #1"));
    }

    @Test
    void set_elementShownTwice_isDuplicate() {
        scanShows(3, "s/0", "s/1", "s/1");
        assertThat(check().problems()).anyMatch(text -> text.startsWith("duplicate s/1"));
    }

    @Test
    void set_elementNeverOrNotYetAddedOrRefused_isPhantom() {
        scanShows(3, "s/0", "s/1", "s/9");
        assertThat(check().problems()).anyMatch(text -> text.startsWith("phantom s/9"));
        store.run(new Action.Write("s/9", "9"));
        store.run(SCAN);
        assertThat(check().problems()).anyMatch(text -> text.startsWith("phantom: #4"));
        store.outcome(4, Outcome.FAIL);
        assertThat(check().problems()).anyMatch(text -> text.startsWith("phantom: refused #4"));
    }

    @Test
    void set_unknownElement_mayBeMissingUntilItWasSeen() {
        store.outcome(1, Outcome.UNKNOWN);
        scanShows(2, "s/0");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        scanShows(2, "s/0", "s/1");
        scanShows(3, "s/0");
        assertThat(check().problems()).anyMatch(text -> text.startsWith("lost: #1"));
    }

    @Test
    void set_acknowledgedAfterTheLastScan_isUnknown() {
        store.run(new Action.Write("s/2", "2"));
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void convergence_differentHashOrLog_isInvalid() {
        ConvergenceChecker.MemberState one = new ConvergenceChecker.MemberState(store.log(), 7);
        assertThat(ConvergenceChecker.check(Map.of(1, one, 2, one)).verdict()).isEqualTo(Verdict.VALID);
        ConvergenceChecker.MemberState otherHash = new ConvergenceChecker.MemberState(store.log(), 8);
        assertThat(ConvergenceChecker.check(Map.of(1, one, 2, otherHash)).verdict())
                .isEqualTo(Verdict.INVALID);
        store.changes.set(1, new EventLog.Change(3, "s/1", new KeyVersion("s/1", "other", 3, 3, 1)));
        ConvergenceChecker.MemberState otherLog = new ConvergenceChecker.MemberState(store.log(), 7);
        assertThat(ConvergenceChecker.check(Map.of(1, one, 2, otherLog)).problems())
                .anyMatch(text -> text.contains("the logs of n1 and n2 differ: at revision 3"));
        assertThat(ConvergenceChecker.check(Map.of()).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void convergence_memberThatIsBehind_isInvalid() {
        ConvergenceChecker.MemberState ahead = new ConvergenceChecker.MemberState(store.log(), 7);
        store.changes.remove(1);
        store.revision = 2;
        ConvergenceChecker.MemberState behind = new ConvergenceChecker.MemberState(store.log(), 7);
        assertThat(ConvergenceChecker.check(Map.of(1, ahead, 2, behind)).problems())
                .singleElement()
                .asString()
                .contains("they end at revisions 3 and 2");
    }

    @Test
    void set_elementMissingTwice_tellsHowOftenAndSinceWhen() {
        store.run(SCAN);
        scanShows(2, "s/0");
        scanShows(4, "s/0");
        Collections.swap(store.history, 2, 4);
        assertThat(check().problems())
                .singleElement()
                .asString()
                .startsWith("lost: #1 ")
                .contains("missing from 2 scans, first from #2 ");
    }

    /** The scan before ends as s/2 is sent, and the one after begins as s/3 is answered. */
    @Test
    void set_scansThatTouchAWrite_mayShowItOrNot() {
        store.run(new Action.Write("s/2", "2"), 9, 1, false);
        scanShows(3, "s/0", "s/1", "s/2");
        store.run(new Action.Write("s/3", "3"));
        store.run(SCAN, 9, 1, false);
        scanShows(6, "s/0", "s/1", "s/2");
        assertThat(check().verdict()).as("nobody looked for s/3").isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void set_staleScan_mayLackElements() {
        store.run(new Action.Scan("s/", Consistency.STALE));
        scanShows(4);
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void set_elementAddedTwice_isADoubt() {
        store.run(new Action.Write("s/1", "again"));
        assertThat(check().problems()).contains("element s/1 was added twice");
    }
}
