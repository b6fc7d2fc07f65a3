package io.lockstep.jepsen.check;

import static io.lockstep.jepsen.check.StandbyHistoryFixture.A;
import static io.lockstep.jepsen.check.StandbyHistoryFixture.B;
import static io.lockstep.jepsen.check.StandbyHistoryFixture.created;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Promotion;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Site a acknowledges revisions 2 and 3. Site b has only revision 2 when it is promoted. */
@Tag("full")
final class PromotionLossCheckerTest {
    private static final long FIRST = 2 + StandbyHistoryFixture.SKIPPED + 1;

    private final StandbyHistoryFixture sites =
            new StandbyHistoryFixture().write(A, 2, "k1").write(A, 3, "k2");
    private final long promoted = sites.now();
    private long ended = Promotion.NEVER;

    private PromotionHistoryRewriter promotions() {
        return sites.promotion(2, promoted, ended);
    }

    private EventLog log() {
        return promotions().log(List.of(sites.changes), FIRST);
    }

    private CheckResult check() {
        return PromotionLossChecker.check(sites.history, promotions(), log(), 0);
    }

    private CheckResult certificate() {
        return RevisionOrderChecker.check(promotions().surviving(sites.history), log(), 0);
    }

    @Test
    void whatIsLost_isListed_isValid() {
        sites.listed(3, "k2").kept(2, "k1").kept(FIRST, "k3").write(B, FIRST, "k3");
        sites.scan(B, Consistency.LINEARIZABLE, FIRST, created("k1", 2), created("k3", FIRST));
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        assertThat(check().summary()).isEqualTo("1 promotions; 1 changes listed as lost, 1 of them acknowledged");
        assertThat(certificate().problems()).isEmpty();
    }

    @Test
    void whatIsLost_isNotListed_isInvalid() {
        sites.kept(2, "k1").kept(FIRST, "k3").write(B, FIRST, "k3");
        assertThat(check().problems()).singleElement().asString().startsWith("lost, and listed as []");
    }

    @Test
    void promotionBack_lostWriteOfTheSecondSite_mustBeListed() {
        sites.listed(3, "k2")
                .kept(2, "k1")
                .kept(FIRST, "k3")
                .write(B, FIRST, "k3")
                .write(B, FIRST + 1, "k4");
        Promotion.Lost change = new Promotion.Lost(FIRST + 1, "k4", created("k4", FIRST + 1), null);
        assertThat(checkPromotionBack(List.of(change)).problems()).isEmpty();
        assertThat(checkPromotionBack(List.of()).problems())
                .singleElement()
                .asString()
                .startsWith("lost, and listed as []");
    }

    @Test
    void promotionBack_firstSiteUsesASkippedRevision_isInvalid() {
        sites.listed(3, "k2")
                .kept(2, "k1")
                .kept(FIRST, "k3")
                .write(B, FIRST, "k3")
                .write(A, FIRST + 1, "k4");
        assertThat(checkPromotionBack(List.of()).problems())
                .singleElement()
                .asString()
                .startsWith("the new primary used a revision");
    }

    /** Then b is lost after its first write, and a is promoted. */
    private CheckResult checkPromotionBack(List<Promotion.Lost> lost) {
        Promotion back = new Promotion(
                3, true, FIRST, StandbyHistoryFixture.SKIPPED, sites.now(), Promotion.NEVER, Promotion.NEVER, lost);
        PromotionHistoryRewriter both =
                new PromotionHistoryRewriter(List.of(promotions().all().get(0), back));
        return PromotionLossChecker.check(sites.history, both, both.log(List.of(sites.changes), FIRST), 0);
    }

    @Test
    void whatNobodyWrote_isListed_isInvalid() {
        sites.listed(3, "k2").listed(4, "k4").kept(2, "k1").kept(FIRST, "k3");
        assertThat(check().problems()).singleElement().asString().startsWith("listed as lost, but no client");
    }

    @Test
    void writeWithAnUnknownOutcome_isListed_isValid() {
        sites.listed(3, "k2").listed(4, "k4").kept(2, "k1").kept(FIRST, "k3").unanswered(A, "k4", "v4");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void whatTheNewPrimaryHas_isListed_isInvalid() {
        sites.write(A, 3, "k1").listed(3, "k1").kept(3, "k1");
        EventLog log = new EventLog(sites.changes, 3);
        sites.history.remove(1);
        assertThat(PromotionLossChecker.check(sites.history, promotions(), log, 0)
                        .problems())
                .anyMatch(problem -> problem.startsWith("listed as lost, and the new primary has it"));
    }

    @Test
    void whatWasBefore_isListedWrongly_isInvalid() {
        sites.lost.add(new Promotion.Lost(3, "k2", created("k2", 3), created("k2", 1)));
        sites.kept(2, "k1").kept(FIRST, "k3");
        assertThat(check().problems()).singleElement().asString().startsWith("wrong previous value in Lost");
    }

    @Test
    void newPrimary_leavesOutNoRevisions_isInvalid() {
        sites.listed(3, "k2").kept(2, "k1").write(B, 3, "k3");
        assertThat(check().problems()).singleElement().asString().startsWith("the new primary used a revision");
    }

    @Test
    void oldPrimary_takesAWriteThoughItKnows_isInvalid() {
        ended = sites.now();
        sites.listed(3, "k2").listed(4, "k4").kept(2, "k1").kept(FIRST, "k3").write(A, 4, "k4");
        assertThat(check().problems()).singleElement().asString().startsWith("the old primary accepted a write");
    }

    @Test
    void readAtTheOldPrimary_whileItIsAlone_isNotJudged() {
        sites.kept(2, "k1").kept(FIRST, "k3").write(B, FIRST, "k3").scan(A, Consistency.LINEARIZABLE, 2);
        assertThat(certificate().verdict()).isEqualTo(Verdict.VALID);
    }
}
