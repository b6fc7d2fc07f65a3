package io.lockstep.jepsen.check.shared;

import static io.lockstep.harness.cluster.SharedPrefix.BRIEF;
import static io.lockstep.harness.cluster.SharedPrefix.LASTING;
import static io.lockstep.harness.cluster.SharedPrefix.NEWEST;
import static io.lockstep.jepsen.check.shared.SharedKeyFixture.ABSENT;
import static io.lockstep.jepsen.check.shared.SharedKeyFixture.STILL;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class SharedPrefixCheckersTest {
    private static final String LOST = "no write lost";
    private static final String REVIVED = "none revived";

    private static SharedKeyFixture written() {
        return new SharedKeyFixture(BRIEF).write("a1", ABSENT);
    }

    private static SharedKeyFixture conflict() {
        return written().write("b1", ABSENT);
    }

    @Test
    void sites_withOtherKeysOrConflicts_differ() {
        SharedKeyFixture sites = conflict();
        FinalSiteState.Member right = sites.member("a", "b1", "a1");

        assertThat(sites.objectorsTo(right, sites.member("b", "b1", "a1"), STILL))
                .isEmpty();
        assertThat(sites.objectorsTo(right, sites.member("b", "b1"), STILL)).containsExactly("same state");
        assertThat(written().objectorsTo(sites.member("a", "a1"), sites.member("b", ABSENT), STILL))
                .containsExactly("same state");
    }

    @Test
    void sites_whoseRowsKeepChanging_areNotAtRest() {
        SharedKeyFixture sites = written();

        assertThat(sites.objectorsTo(
                        sites.member("a", "a1"),
                        sites.member("b", "a1"),
                        new FinalSiteState.Counters(9, 9, 10, 0, true)))
                .containsExactly("rest");
    }

    @Test
    void concurrentWrites_mustBothRemain_withTheNewerOneVisible() {
        assertThat(conflict().objectorsTo("b1", "a1")).isEmpty();
        assertThat(conflict().objectorsTo("b1")).containsExactly(LOST);
        assertThat(conflict().objectorsTo("a1", "b1")).containsExactly(LOST);
        assertThat(conflict().withMovedClocks().objectorsTo("a1", "b1")).isEmpty();
    }

    @Test
    void write_overAConflict_replacesOnlyWhatItSaw() {
        assertThat(conflict().write("a2", "b1").objectorsTo("a2", "a1")).isEmpty();
        assertThat(conflict().write("a2", "b1").objectorsTo("a2")).containsExactly(LOST);
        assertThat(conflict().write("a2", "b1").objectorsTo("a2", "b1", "a1")).containsExactly(REVIVED);
    }

    @Test
    void resolution_replacesItsVersions_onlyIfItSucceeds() {
        assertThat(conflict().resolve("a2", true, "b1", "a1").objectorsTo("a2")).isEmpty();
        assertThat(conflict().resolve("a2", true, "b1", "a1").objectorsTo("a2", "a1"))
                .containsExactly(REVIVED);
        assertThat(conflict().resolve("a2", false, "b1", "a1").objectorsTo("b1", "a1"))
                .isEmpty();
        assertThat(conflict().resolve("a2", false, "b1", "a1").objectorsTo("a2"))
                .containsExactly(LOST);
    }

    @Test
    void unknownWrite_mayHaveHappened_andExcusesOneValue() {
        assertThat(written().write("a2", Outcome.UNKNOWN).objectorsTo("a1")).isEmpty();
        assertThat(written().write("a2", Outcome.UNKNOWN).objectorsTo("a2")).isEmpty();
        assertThat(written().write("b-", Outcome.UNKNOWN).objectorsTo(ABSENT)).isEmpty();
        assertThat(conflict().write("a2", Outcome.UNKNOWN).objectorsTo("a2")).containsExactly(LOST);
    }

    @Test
    void failedWrite_thatAppears_isFound() {
        assertThat(written().write("b1", Outcome.FAIL).objectorsTo("b1", "a1")).containsExactly(LOST);
        assertThat(written().write("b1", Outcome.FAIL).read("a", "b1").objectorsTo("a1"))
                .containsExactly(LOST);
    }

    @Test
    void versions_thatTheBoundHasDropped_mayBeMissing() {
        assertThat(conflict().dropped(1).objectorsTo("b1")).isEmpty();
    }

    @Test
    void ruleNewest_dropsOnlyVersionsThatLostAgainstANewerOne() {
        SharedKeyFixture sites =
                new SharedKeyFixture(NEWEST).write("a1", ABSENT).write("b1", ABSENT);

        assertThat(sites.objectorsTo("b1")).isEmpty();
        assertThat(sites.objectorsTo("a1")).containsExactly(LOST);
    }

    @Test
    void deletedValue_thatComesBack_isFound_evenIfItIsDeletedAgain() {
        assertThat(written().write("b-", "a1").read("a", "a1").objectorsTo(ABSENT))
                .isEmpty();
        assertThat(written().write("b-", "a1").objectorsTo("a1")).contains(REVIVED);
        assertThat(written().write("b-", "a1").write("b-", "a1").objectorsTo(ABSENT))
                .containsExactly(REVIVED);
        assertThat(written().write("b1", "a1").read("a", "b1").read("a", "a1").objectorsTo("b1"))
                .containsExactly(REVIVED);
    }

    @Test
    void deletion_thatLostAgainstAPut_isListed_unlessThePutIsMuchNewer() {
        assertThat(written().write("b-", "a1").write("a2", "a1").objectorsTo("a2", "b-"))
                .isEmpty();
        assertThat(written().write("b-", "a1").write("a2", "a1").objectorsTo("a2"))
                .containsExactly(LOST);
        assertThat(written().write("b-", "a1").idle(5).write("a2", "a1").objectorsTo("a2"))
                .isEmpty();
    }

    @Test
    void deletion_thatWasReplacedOrNeverMade_mustNotBeListed() {
        assertThat(written().write("b-", "a1").write("b1", ABSENT).objectorsTo("b1"))
                .isEmpty();
        assertThat(written().write("b-", "a1").write("b1", ABSENT).objectorsTo("b1", "b-"))
                .containsExactly(LOST);
        assertThat(written().objectorsTo("a1", "b-")).containsExactly(LOST);
    }

    @Test
    void restore_mayLoseOnlyWritesThatNoOtherSiteHad() {
        assertThat(written().backUp().write("a2", "a1").restored("a").objectorsTo("a1"))
                .isEmpty();
        assertThat(written().backUp().write("a2", "a1").restored("a").objectorsTo("a2"))
                .isEmpty();
        assertThat(written().backUp().write("a2", "a1").restored("b").objectorsTo("a1"))
                .contains(LOST);
        assertThat(written().backUp().restored("a").objectorsTo(ABSENT)).containsExactly(LOST);
        assertThat(written()
                        .backUp()
                        .write("a2", "a1")
                        .read("b", "a2")
                        .restored("a")
                        .objectorsTo("a1"))
                .contains(LOST);
        assertThat(written().backUp().writeAtSites("a2", "a1").restored("a").objectorsTo("a1"))
                .contains(LOST);
    }

    @Test
    void restoredSite_showsDeletedValues_onlyUntilItHasCaughtUp() {
        assertThat(written()
                        .backUp()
                        .writeAtSites("b-", "a1")
                        .read("a", "a1")
                        .restored("a")
                        .objectorsTo(ABSENT))
                .isEmpty();
        assertThat(written()
                        .backUp()
                        .writeAtSites("b-", "a1")
                        .restored("a")
                        .read("a", "a1")
                        .objectorsTo(ABSENT))
                .isNotEmpty();
    }

    @Test
    void write_whileItsSiteJoinsAsACopy_mayConflictWithWhatItSaw() {
        assertThat(written().backUp().write("b1", "a1").restored("b", BRIEF).objectorsTo("b1", "a1"))
                .isEmpty();
        assertThat(written().backUp().write("b1", "a1").restored("b", LASTING).objectorsTo("b1", "a1"))
                .containsExactly(REVIVED);
    }

    @Test
    void ackSites_withNobodyMissing_mustHaveReachedThePeer() {
        assertThat(written().writeAtSites("a2", "a1", 7L).read("b", "a1").objectorsTo("a2"))
                .isEmpty();
        assertThat(written().writeAtSites("a2", "a1").read("b", "a1").objectorsTo("a2"))
                .containsExactly("ack=sites");
    }

    @Test
    void bound_thatCoversAWrite_needsTheSiteToHaveIt() {
        assertThat(written().write("a2", "a1").lag("b", 1_500).read("b", "a1").objectorsTo("a2"))
                .isEmpty();
        assertThat(written().write("a2", "a1").read("b", "a1").lag("b", 500).objectorsTo("a2"))
                .isEmpty();
        assertThat(written().write("a2", "a1").lag("a", 500).read("b", "a1").objectorsTo("a2"))
                .isEmpty();
        assertThat(written().write("a2", "a1").lag("b", 500).read("b", "a1").objectorsTo("a2"))
                .containsExactly("lag");
    }
}
