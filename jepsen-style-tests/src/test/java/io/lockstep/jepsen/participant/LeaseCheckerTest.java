package io.lockstep.jepsen.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.EventLog.Change;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.participant.LeaseConditions.Probe;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class LeaseCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final String A = "l/7/a";
    private static final String B = "l/7/b";

    private final List<LeaseLifetime.Renewal> renewals = new ArrayList<>();
    private final List<Change> log = new ArrayList<>();
    private final List<Long> agesLostNanos = new ArrayList<>();
    private final List<Probe> probes = new ArrayList<>(List.of(new Probe(0, 1, 2)));
    private boolean attached = true;
    private Long revokeSentNanos;
    private long toldNanos;
    private CheckerTolerances tolerances = TestTolerances.of(List.of(), true, 0, List.of());

    private LeaseCheckerTest() {
        renewals.add(new LeaseLifetime.Renewal(0, SECOND / 10, 3));
        log.add(new Change(2, A, new KeyVersion(A, "", 2, 2, 1)));
        log.add(new Change(2, B, new KeyVersion(B, "", 2, 2, 1)));
        gone(5, 5);
        toldNanos = 4 * SECOND;
    }

    private void gone(long revisionOfA, long revisionOfB) {
        log.removeIf(change -> change.after() == null);
        log.add(new Change(revisionOfA, A, null));
        log.add(new Change(revisionOfB, B, null));
    }

    private CheckResult check() {
        List<WatchMessage.ReceivedEvent> seen = log.stream()
                .filter(change -> change.after() == null)
                .map(change -> new WatchMessage.ReceivedEvent(change, null))
                .toList();
        List<WatchMessage> messages = seen.isEmpty() ? List.of() : List.of(new WatchMessage.Events(9, toldNanos, seen));
        LeaseLifetime lifetime = new LeaseLifetime(7, List.of(A, B), attached, renewals, revokeSentNanos);
        WatchRecord watch = new WatchRecord("w", WatchSpec.allBelow("l/"), 100, messages);
        return LeaseChecker.check(List.of(lifetime), List.of(watch), new EventLog(log, 9), tolerances);
    }

    @Test
    void check_goneAfterItsTime_isValidAndTellsHowLate() {
        CheckResult result = check();
        assertThat(result.verdict()).as(result.toString()).isEqualTo(Verdict.VALID);
        assertThat(result.summary()).contains("1 leases, 1 expired, 0 revoked", "0.9 s late");
    }

    @Test
    void check_goneBeforeItsTime_isInvalid() {
        toldNanos = 2 * SECOND;
        assertThat(check().problems()).singleElement().asString().startsWith("ended 1.000 s early");
    }

    @Test
    void check_goneAsEarlyAsItsClockMayBeFast_isValid() {
        toldNanos = 5 * SECOND / 2;
        assertThat(check().problems()).singleElement().asString().startsWith("ended 0.500 s early");
        tolerances = TestTolerances.of(List.of(), true, 0.25, List.of());
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        toldNanos = 2 * SECOND;
        assertThat(check().problems()).singleElement().asString().startsWith("ended 0.400 s early");
    }

    @Test
    void check_goneLongAfterItsTime_isInvalid_butForTroubles() {
        toldNanos = 17 * SECOND;
        assertThat(check().problems()).singleElement().asString().startsWith("ended 13.900 s late");
        tolerances = TestTolerances.of(
                List.of(), true, 0, List.of(new CheckerTolerances.FaultInterval(2 * SECOND, 5 * SECOND)));
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_goneBeforeTheTimeOfARenewal_isInvalid() {
        renewals.add(new LeaseLifetime.Renewal(2 * SECOND, 2 * SECOND + 1, 3));
        assertThat(check().problems()).singleElement().asString().startsWith("ended 1.000 s early");
    }

    @Test
    void check_revokedBeforeItsTime_isNoExpiry() {
        toldNanos = SECOND;
        revokeSentNanos = SECOND / 2;
        CheckResult result = check();
        assertThat(result.summary()).contains("0 expired, 1 revoked");
        assertThat(result.verdict()).as("nothing expired").isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_goneBeforeTheRevoke_isEarly() {
        toldNanos = SECOND;
        revokeSentNanos = 2 * SECOND;
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_renewedWhenGone_isInvalid() {
        renewals.add(new LeaseLifetime.Renewal(5 * SECOND, 6 * SECOND, 0));
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        renewals.add(new LeaseLifetime.Renewal(5 * SECOND, 6 * SECOND, 3));
        assertThat(check().problems()).singleElement().asString().startsWith("renewed 1.000 s after");
    }

    @Test
    void check_keysGoneAtTwoRevisions_isInvalid() {
        gone(5, 6);
        assertThat(check().problems()).singleElement().asString().contains("were deleted at revisions [5, 6]");
    }

    @Test
    void check_keysStillThere_isInvalid() {
        log.removeIf(change -> change.after() == null);
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        attached = false;
        assertThat(check().verdict())
                .as("put without an acknowledgement, and there")
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_unacknowledgedPutThatIsNotInTheLog_isNoViolation() {
        log.clear();
        attached = false;
        assertThat(check().verdict()).as("nothing expired").isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_acknowledgedPutThatIsNotInTheLog_isInvalid() {
        log.clear();
        assertThat(check().problems()).anyMatch(problem -> problem.contains("is not in the log"));
    }

    @Test
    void check_twoWatches_theFirstToldOfAnyEndTellsTheTime() {
        WatchMessage.ReceivedEvent putA = new WatchMessage.ReceivedEvent(log.get(0), null);
        WatchMessage.ReceivedEvent endOfA = new WatchMessage.ReceivedEvent(log.get(2), null);
        WatchMessage.ReceivedEvent endOfB = new WatchMessage.ReceivedEvent(log.get(3), null);
        List<WatchMessage> one = List.of(
                new WatchMessage.Events(2, SECOND, List.of(putA)),
                new WatchMessage.Events(5, 4 * SECOND, List.of(endOfA)));
        List<WatchMessage> other = List.of(new WatchMessage.Events(5, 5 * SECOND / 2, List.of(endOfB)));
        WatchSpec all = WatchSpec.allBelow("l/");
        CheckResult result = LeaseChecker.check(
                List.of(new LeaseLifetime(7, List.of(A, B), true, renewals, null)),
                List.of(new WatchRecord("one", all, 100, one), new WatchRecord("other", all, 100, other)),
                new EventLog(log, 9),
                tolerances);
        assertThat(result.problems()).singleElement().asString().startsWith("ended 0.500 s early");
    }

    @Test
    void check_renewedOrRevokedAtTheMomentOfTheEnd_countsAsBefore() {
        renewals.add(new LeaseLifetime.Renewal(4 * SECOND, 4 * SECOND + 1, 3));
        assertThat(check().problems()).singleElement().asString().startsWith("ended 3.000 s early");
        revokeSentNanos = 4 * SECOND;
        assertThat(check().summary()).contains("0 expired, 1 revoked");
    }

    @Test
    void check_goneEarlyWithinTheGrainOfClocks_isValid() {
        toldNanos = 3 * SECOND - SECOND / 100;
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }

    /** A fault lasts for the first 8 s. The outage and the starvation begin after 1 s. */
    private Verdict measured(long goneSeconds, long outageSeconds, long starvedSeconds) {
        toldNanos = goneSeconds * SECOND;
        LeaseConditions conditions = new LeaseConditions(
                Intervals.of(SECOND, (1 + outageSeconds) * SECOND),
                Intervals.of(SECOND, (1 + starvedSeconds) * SECOND),
                agesLostNanos,
                probes);
        tolerances = new CheckerTolerances(
                List.of(), true, 0, List.of(new CheckerTolerances.FaultInterval(0, 8 * SECOND)), conditions);
        return check().verdict();
    }

    @ParameterizedTest
    @CsvSource({
        "5, 0, 0, VALID",
        "6, 0, 0, INVALID",
        "7, 2, 0, VALID",
        "8, 2, 0, INVALID",
        "5, 4, 4, VALID",
        "7, 0, 1, INVALID",
        "7, 0, 2, UNKNOWN",
        "7, 4, 4, UNKNOWN",
        "13, 11, 0, UNKNOWN",
        "30, 29, 29, INVALID"
    })
    void bound_duringAFault_excusesOnlyMeasuredOutages(long gone, long outage, long starved, Verdict expected) {
        assertThat(measured(gone, outage, starved)).isEqualTo(expected);
    }

    @Test
    void bound_afterAnUnansweredRenewal_countsFromWhenItMayHaveBeenExecuted() {
        renewals.add(new LeaseLifetime.Renewal(SECOND, 2 * SECOND, LeaseLifetime.Renewal.UNANSWERED));
        assertThat(measured(3, 0, 0)).isEqualTo(Verdict.VALID);
        assertThat(measured(13, 0, 0)).isEqualTo(Verdict.VALID);
        assertThat(measured(14, 0, 0)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void bound_afterALeaderLostTheAges_countsFromThen() {
        agesLostNanos.addAll(List.of(2 * SECOND, 20 * SECOND));
        assertThat(measured(7, 0, 0)).isEqualTo(Verdict.VALID);
        assertThat(measured(8, 0, 0)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void bound_watchesLag_takesTheTimeFromAProbe() {
        probes.add(new Probe(4 * SECOND, 1, 5));
        assertThat(measured(9, 0, 0)).isEqualTo(Verdict.VALID);
    }
}
