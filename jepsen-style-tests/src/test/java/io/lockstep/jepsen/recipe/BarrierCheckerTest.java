package io.lockstep.jepsen.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A barrier for two. */
@Tag("full")
final class BarrierCheckerTest {
    private static final long NEVER = BarrierVisit.NEVER;

    private final List<BarrierVisit> visits = new ArrayList<>();

    private void through(int party, long enter, long entered, long leave, long left) {
        visits.add(new BarrierVisit(party, enter, entered, leave - 1, leave, left, left + 1));
    }

    private List<String> problems() {
        return BarrierChecker.check(visits, 2, 0).problems();
    }

    @Test
    void check_twoRounds_areValid() {
        through(0, 0, 12, 20, 32);
        through(1, 10, 11, 30, 31);
        through(1, 40, 51, 60, 71);
        through(0, 50, 52, 70, 72);
        assertThat(problems()).isEmpty();
    }

    @Test
    void check_inBeforeTheOtherArrived_isInvalid() {
        through(0, 0, 5, 20, 32);
        through(1, 10, 11, 30, 31);
        assertThat(problems()).singleElement().asString().startsWith("entered before all 2 had arrived: party 0");
    }

    /** Party 1 comes again while party 0 is still on its way out. */
    @Test
    void check_inWithOneWhoIsLeaving_isInvalid() {
        through(0, 0, 12, 20, 60);
        through(1, 10, 11, 20, 31);
        through(1, 40, 41, 65, 66);
        assertThat(problems()).singleElement().asString().startsWith("entered before all 2 had arrived: party 1");
    }

    @Test
    void check_outWhileTheOtherIsInside_isInvalid() {
        through(0, 0, 12, 20, 25);
        through(1, 10, 11, 30, 31);
        assertThat(problems()).singleElement().asString().startsWith("left while another party was inside: party 0");
    }

    @Test
    void check_outAfterTheOtherLostItsLease_isValid() {
        through(0, 0, 12, 20, 25);
        visits.add(new BarrierVisit(1, 10, 11, 24, NEVER, NEVER, 27));
        assertThat(problems()).isEmpty();
        visits.set(1, new BarrierVisit(1, 10, 11, 26, NEVER, NEVER, 27));
        assertThat(problems()).hasSize(1);
        assertThat(BarrierChecker.check(visits, 2, 1).problems()).isEmpty();
    }

    /** A party that gave up still counts until its lease has ended. */
    @Test
    void check_inWithOneWhoGaveUp_isValidWhileItsLeaseMayLast() {
        visits.add(new BarrierVisit(0, 0, NEVER, 0, NEVER, NEVER, 15));
        through(1, 10, 16, 20, 21);
        assertThat(problems()).isEmpty();
        visits.set(0, new BarrierVisit(0, 0, NEVER, 0, NEVER, NEVER, 9));
        assertThat(problems()).hasSize(1);
    }

    @Test
    void check_nobodyEverIn_isUnknown() {
        visits.add(new BarrierVisit(0, 0, NEVER, 0, NEVER, NEVER, 15));
        assertThat(BarrierChecker.check(visits, 2, 0).verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
